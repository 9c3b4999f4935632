#!/usr/bin/env bash
# An example follower. The numbered rules are those of docs/guides/following.md#write-a-follower.
# It needs INTERLOCK_NODE, INTERLOCK_TOKEN and customers.json, and keeps its state in the current directory.
shopt -s nullglob
mkdir -p measures
declare -A severity=([NONE]=0 [OBSERVE]=1 [REVIEW]=2 [REDUCE_LIMIT]=3 [ZERO_LIMIT]=4 [FREEZE]=5 [LOCK]=6 [CLOSE]=7)

# post METHOD BODY [OPTION]: gives up after 15 seconds of silence.
post() {
    curl -sS --no-buffer --speed-time 15 -w '\n' "$INTERLOCK_NODE/interlock.v1.$1" -d "$2" \
        -H "authorization: Bearer $INTERLOCK_TOKEN" -H 'content-type: application/json' "${@:3}"
}

# Prints "REFERENCE MEASURE" for each customer in a message.
customers_in() { grep -o '{"reference":[^}]*}' <<<"$1" | awk -F '"' '{ sub("MEASURE_", "", $12); print $4, $12 }'; }

# enforce REFERENCE MEASURE: your business logic belongs here. Repeating it does no harm.
enforce() {
    local before
    before=$(cat "measures/$1" 2>/dev/null || echo NONE)
    if [[ $ready = false ]] && ((severity[$2] < severity[$before])); then
        echo "$1: stays at $before while the node is degraded"                        # rule 5
    elif [[ $2 != "$before" ]]; then
        echo "$2" >"measures/$1" || exit
        echo "$1: $before -> $2"
    fi
}

# Reads one stream until it ends.
follow() {
    local cursor ready=unknown
    cursor=$(cat cursor 2>/dev/null)
    local -A snapshot=()
    if [[ $cursor ]]; then
        echo "resuming from the stored cursor"
    else
        echo "reading a snapshot"
        post Customers/AddCustomers @customers.json --fail >/dev/null || return
        for file in measures/*; do snapshot[${file#*/}]=NONE; done                    # rule 1
    fi
    local request='{"customers": true, "earlyWarnings": true, "changes": ["DECISION_CHANGE_APPLIED"], "cursor": "'$cursor'"}'
    while read -r message; do
        case $message in
        '{"state"'*)
            while read -r customer measure; do snapshot[$customer]=$measure; done < <(customers_in "$message") ;;
        '{"caughtUp"'*)
            if [[ $message != *'"ready":true'* ]]; then
                ready=false
                rm -f cursor                                                          # rule 5
            elif [[ $ready = false ]]; then
                echo "the node is ready again"
                return
            else
                ready=true
            fi
            for customer in "${!snapshot[@]}"; do enforce "$customer" "${snapshot[$customer]}"; done
            snapshot=() ;;
        '{"event"'*)
            while read -r customer measure; do
                # Missed events wait until caught_up says whether the node is ready.
                if [[ $ready = unknown ]]; then snapshot[$customer]=$measure; else enforce "$customer" "$measure"; fi
            done < <(customers_in "$message") ;;
        *CURSOR_OF_OTHER_STORE* | *CURSOR_IN_FUTURE* | *BAD_CURSOR*)
            echo "the node rejected the cursor"
            rm -f cursor                                                              # rule 4
            return ;;
        *)
            echo "the stream ended: $message"
            return ;;
        esac
        if [[ $ready = true && $message =~ \"cursor\":\"([^\"]+)\" ]]; then
            echo "${BASH_REMATCH[1]}" >cursor                                         # rule 2
        fi
    done < <(post Platform/WatchDecisions "$request")
}

while true; do follow; sleep 1; done                                                  # rule 3
