# For tests that run the scripts with stand-ins for their tools; to be sourced after scripts/lib.sh.

# stub FILE COMMAND: makes a program that runs this shell command.
stub() {
    mkdir -p "$(dirname "$1")"
    printf '#!%s\n%s\n' "$BASH" "$2" >"$1"
    chmod +x "$1"
}
# says TEXT COMMAND...: the command succeeds and prints that.
says() {
    "${@:2}" >output 2>&1 && grep -qF -- "$1" output || { cat output >&2; die "expected '$1' of: ${*:2}"; }
}
# refuses TEXT COMMAND...: the command fails and prints that.
refuses() {
    ! "${@:2}" >output 2>&1 && grep -qF -- "$1" output || { cat output >&2; die "expected the error '$1' of: ${*:2}"; }
}
