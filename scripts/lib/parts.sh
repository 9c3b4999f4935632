# Runs the named parts of a long job, times them, and lets an interrupted job resume; to be sourced after lib.sh.
#
# The part `some-name` is the function `part_some_name`. It runs in a subshell. A failed part does not stop the others.
#
# A part gets the names of two files in its environment. Each test that it skips appends a line to INTERLOCK_SKIPPED. If
# the part is itself a job with parts, their rows go to INTERLOCK_SUBPARTS. The final table shows both. What a part
# appends to a third file, INTERLOCK_FAILURES, is repeated after the table, so that the end of a long log says what failed.

# The directory with one file for each part that has passed, and the version of the checkout that it is for.
checkpoints='' checkpoint_version=''
background_pid=''
# A line for each finished part, and the output of the background parts.
results=$(mktemp -d)
trap 'stop_background; rm -rf "$results"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# Prints the commit, or fails if the checkout has changes or is not a git checkout.
clean_commit() {
    local changes
    changes=$(git -C "$ROOT" --no-optional-locks status --porcelain 2>/dev/null) && [ -z "$changes" ] && git -C "$ROOT" rev-parse HEAD
}

# use_checkpoints NAME: records the parts that pass on this commit, under this name.
use_checkpoints() {
    if checkpoint_version=$(clean_commit); then
        checkpoints=$CARGO_TARGET_DIR/passed/$checkpoint_version-$1
    else
        say "this run cannot be resumed: the files are not exactly those of a commit"
    fi
}

clear_checkpoints() { [ -z "$checkpoints" ] || rm -rf "$checkpoints"; }

# skip REASON: ends the part that is running, which then has neither passed nor failed.
skip() {
    note_skip "$running_part" "$1"
    touch "$results/$running_part.skipped"
    exit 0
}

# run_part NAME: runs one part, and records its result. Like a part, it must not be called in a condition, where bash
# would ignore the failures inside it.
run_part() {
    local name=$1 running_part=$1 TIMEFORMAT='%0R %0U %0S' code wall user system outcome row
    say "== $name"
    [ -z "$checkpoints" ] || rm -f "$checkpoints/$name"
    rm -f "$results/$name".{passed,skipped}
    local -x INTERLOCK_SKIPPED=$results/$name.skips INTERLOCK_SUBPARTS=$results/$name.rows
    local -x INTERLOCK_FAILURES=$results/failures
    : >"$INTERLOCK_SKIPPED"
    : >"$INTERLOCK_SUBPARTS"
    set +e
    # The timing is reported on the shell's stderr, so the part gets the original one. The outer subshell keeps the
    # background's CPU time out of it.
    (time { (set -e; "part_${name//-/_}") 2>&3 3>&-; }) 3>&2 2>"$results/$name.time"
    code=$?
    set -e
    read -r wall user system < <(tail -n 1 "$results/$name.time")
    if [ $code != 0 ]; then
        outcome=FAILED
        echo "$name" >>"$results/failed"
    elif [ -e "$results/$name.skipped" ]; then
        outcome=skipped
    else
        outcome=passed
        [ ! -s "$INTERLOCK_SKIPPED" ] || outcome="$(sort -u "$INTERLOCK_SKIPPED" | wc -l) skipped, the rest passed"
        touch "$results/$name.passed"
    fi
    say "== $name: $outcome after $wall s"
    printf -v row '%-20s %7d %7d  %s' "$name" "$wall" $((user + system)) "$outcome"
    echo "$row" | cat - "$INTERLOCK_SUBPARTS" >>"$results/table"
    # The files may have been edited meanwhile.
    if has_passed "$name" && [ -n "$checkpoints" ] && [ "$(clean_commit)" = "$checkpoint_version" ]; then
        mkdir -p "$checkpoints"
        cp "$INTERLOCK_SKIPPED" "$checkpoints"
        echo "$row" >"$checkpoints/$name"
    fi
}

# has_passed NAME: whether this part has passed in this run.
has_passed() { [ -e "$results/$1.passed" ]; }

# resume_parts NAME...: runs those of these parts that have no checkpoint.
resume_parts() {
    local name
    for name in "$@"; do
        if [ -n "$checkpoints" ] && [ -s "$checkpoints/$name" ]; then
            echo "$(<"$checkpoints/$name") earlier" >>"$results/table"
            cp "$checkpoints/$name.skips" "$results"
        else
            run_part "$name"
        fi
    done
}

# resume_when_idle NAME...: as resume_parts, but only on processor time that nothing else wants, so that tests with
# deadlines can run meanwhile. These parts must have none.
resume_when_idle() (
    chrt --idle --pid 0 $BASHPID || renice -n 19 -p $BASHPID
    resume_parts "$@"
)

# start_background COMMAND...: runs one of the functions above until finish_background.
start_background() {
    say "== in the background: ${*:2}"
    # A process group of its own, so that all of it can be stopped.
    set -m
    (set +m; "$@") </dev/null >"$results/background.log" 2>&1 &
    background_pid=$!
    set +m
}

# Waits for the background parts, and prints their output.
finish_background() {
    wait "$background_pid" || echo background >>"$results/failed"
    background_pid=''
    cat "$results/background.log" >&2
}

stop_background() { [ -z "$background_pid" ] || kill -- "-$background_pid" 2>/dev/null || true; }

# Lists the tests that were skipped, and passes them on to the job that this one is a part of.
report_skips() {
    local skips
    skips=$(find "$results" -maxdepth 1 -name '*.skips' -exec sort -u {} +)
    [ -n "$skips" ] || return 0
    printf '\nskipped:\n  %s\n' "${skips//$'\n'/$'\n'  }" >&2
    [ -z "${INTERLOCK_SKIPPED:-}" ] || echo "$skips" >>"$INTERLOCK_SKIPPED"
}

# Prints the result and the times of each part, and exits with code 1 if any has failed. Warns if the job has taken
# longer than budget_minutes.
report_parts() {
    printf '\n%-20s %7s %7s\n' part seconds CPU >&2
    cat "$results/table" >&2
    printf '%-20s %7d\n' 'this run' $SECONDS >&2
    # Indents the names, and keeps the columns in place.
    [ -z "${INTERLOCK_SUBPARTS:-}" ] || sed -E 's/^([^ ]+)  /  \1/' "$results/table" >>"$INTERLOCK_SUBPARTS"
    report_skips
    if [ -s "$results/failures" ]; then
        printf '\nfailures:\n%s\n' "$(head -n 120 "$results/failures")" >&2
        cat "$results/failures" >>"${INTERLOCK_FAILURES:-/dev/null}"
    fi
    if [ -n "${budget_minutes:-}" ] && ((SECONDS > budget_minutes * 60)); then
        say "WARNING: this run took $((SECONDS / 60)) min $((SECONDS % 60)) s, which is over its budget of $budget_minutes min"
    fi
    [ ! -e "$results/failed" ] || die "failed: $(paste -sd ' ' "$results/failed")"
}
