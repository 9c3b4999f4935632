#!/usr/bin/env bash
# Functions for the scripts COMMIT/extended/history. All people in those are made up.
#
# tests/integration/released/extending.rs runs the servers, and calls `history PHASE` in the unpacked data, with the
# released program in INTERLOCK and an address for a counter in COUNTER_ADDRESS. `history phases` lists each phase, the
# time at which the clocks stand, and the servers that run: members' nodes, and `counter`. A lone node is forced to sign.
# Commands check some times against the real clock, so these must stay in the future.
set -euo pipefail
shopt -s inherit_errexit

MEMBERS=(acme bolt coil)
OVERDUE=(--reason OVERDUE --confidence 100 --applied-measure LOCK)

at() { "$INTERLOCK" -o json "${@:2}" --node "unix:$PWD/$1/interlock.sock"; }

# Retries a command for up to a minute.
await() {
    for _ in {1..600}; do "$@" && return; sleep 0.1; done
    echo "timed out: $*" >&2
    return 1
}

has_status() { at "$1" status | grep -F "$2" >/dev/null; }

signs() { has_status "$1" '"not_signing":null'; }

agree() {
    local member
    [ "$(for member in "$@"; do at "$member" status | grep -oP '"frontier_digest":"\w+'; done | sort -u | wc -l)" = 1 ]
}

# Waits until all members sign and have the same records.
settle() {
    local member
    for member in "${MEMBERS[@]}"; do await signs "$member"; done
    await agree "${MEMBERS[@]}"
}

# Runs a command with li's token. It must exit with code 9: waiting for a second person.
request() { INTERLOCK_TOKEN=$(<li.token) at "$@" && return 1 || [ $? = 9 ]; }

# Prints the id of the new flag.
raise() { at "$1" flag raise "${OVERDUE[@]}" --severity "${@:2}" | grep -oP '"statements":\["\K\w+'; }

# Puts a charter version in force at every node.
amend() {
    local member signatures=()
    at acme charter propose --effective-from "$@" --out next.toml
    for member in acme coil; do
        "$INTERLOCK" charter sign next.toml --member $member --key gov/$member/governance.key --out $member.sig
        signatures+=(--signature "$member.sig")
    done
    for member in "${MEMBERS[@]}"; do at "$member" charter apply next.toml "${signatures[@]}"; done
    rm next.toml acme.sig coil.sig
}

# Gives the charter the addresses at which the nodes listen, along with the changes in the arguments.
connect() {
    local member moves=()
    for member in "${MEMBERS[@]}"; do
        moves+=(--address "$member=$(grep -m1 -oP '^listen = "\K[^"]+' "$member/node.toml")")
    done
    amend 2089-12-01T00:00:00Z "${moves[@]}" "$@"
}

# Nodes dial a member's last two addresses, so neither may be one that another test can reserve.
reset_addresses() {
    amend 2097-01-01T00:00:00Z --address={acme=127.0.0.1:18421,bolt=127.0.0.1:18422,coil=127.0.0.1:18423}
    amend 2098-01-01T00:00:00Z --address={acme=127.0.0.1:18431,bolt=127.0.0.1:18432,coil=127.0.0.1:18433}
}
