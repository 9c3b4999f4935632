#!/bin/sh
# Backs a node up once a day, and copies its logs, tokens and content keys to other machines. Run it as the node's user
# every 15 minutes, as interlock-backup.timer does. It needs rsync. See docs/guides/backup.md.
set -eu
umask 077

: "${STATE_DIR:=/var/lib/interlock}"
: "${BACKUP_DIR:=/mnt/backups}"
: "${LOG_DIR:=/mnt/logs}"
: "${KEY_DIR:=/mnt/keys}"
: "${KEEP_DAYS:=30}"
export INTERLOCK_NODE="${INTERLOCK_NODE:-unix:/run/interlock/interlock.sock}"

# Each run sets this file's modification time, and notes it beside the keys with the store's id.
enabled=$STATE_DIR/copy-enabled
last_run=$KEY_DIR/last-run

die() { echo "backup: $*" >&2; exit 1; }
stamp() { date -r "$enabled" +%s%N; }

device() { stat --dereference --format %d "$1"; }

# Without owners, groups, modes and the times of directories, which a network file system may not keep.
copy() { rsync --recursive --times --omit-dir-times "$@"; }

back_up() {
    name=interlock-$now.backup
    # The SHA-256 is kept apart from the backup.
    summary=$(interlock store backup --out "$BACKUP_DIR/$name") || return
    echo "$summary" >"$LOG_DIR/$name.txt"
}

# The keys are a database that may change meanwhile, so only a copy that no longer differs replaces the previous one.
copy_keys() {
    keys=$KEY_DIR/content-keys
    for _ in 1 2 3; do
        changes=$(copy --itemize-changes --delete "$STATE_DIR/content-keys/" "$keys.new/") || continue
        if [ -z "$changes" ]; then
            rm -rf "$keys" && mv "$keys.new" "$keys"
            return
        fi
    done
    echo "backup: cannot copy the content keys to $keys.new${changes:+, where these still differ: $changes}" >&2
    return 1
}

[ -e "$enabled" ] || die "$enabled is missing: the disk is new or not mounted, or the job is not set up"
for directory in "$BACKUP_DIR" "$LOG_DIR" "$KEY_DIR"; do
    [ -d "$directory" ] || die "$directory is missing"
    # Without its mount, a mount point is a plain directory.
    case $(device "$directory") in
        "$(device "$STATE_DIR")" | "$(device /)") die "$directory is on this machine's own disk: mount it from another machine" ;;
    esac
done
exec 9<"$enabled"
flock 9

# An old copy of the node's state must not replace newer keys.
status=$(interlock node status -o json)
echo "$status" | grep -q '"loss":null' || die "the node has lost data: see interlock node status"

store=$(echo "$status" | sed -n 's/.*"cursor":"\([0-9a-f]*\)\..*/\1/p')
last_store='' last_stamp=0
[ ! -s "$last_run" ] || read -r last_store last_stamp <"$last_run"
# The node cannot detect a rollback that has lost no record. After a loss that it has detected, its store has another id.
if [ "$store" = "$last_store" ] && [ "$(stamp)" -lt "$last_stamp" ]; then
    die "$STATE_DIR is older than the last copy. Put $KEY_DIR/tokens.toml back. Then restore a backup, or accept the loss with: touch $enabled"
fi

now=$(date -u +%Y%m%dT%H%M%S.%N)
failed=0
is_continued=no
[ "$store $(stamp)" != "$last_store $last_stamp" ] || is_continued=yes

# Each export has its own name, so that a restored node cannot overwrite the entries that it has lost.
interlock export audit --all-columns --since 1d --by backup --why 'off-site copy' --out "$LOG_DIR/audit-$now.csv" || failed=1
if [ -d "$STATE_DIR/lookups" ]; then
    # After a loss, the node's files may be shorter than their copies.
    set --
    [ $is_continued = yes ] || set -- --backup --backup-dir="../lookups-$now"
    copy "$@" "$STATE_DIR/lookups/" "$LOG_DIR/lookups/" || failed=1
fi

# Until its peers have reported its last record, a node cannot know that it has lost data. It does not sign before that.
echo "$status" | grep -q '"not_signing":null' || die "the node does not sign, so only the logs were copied: see interlock node status"
if [ -e "$STATE_DIR/tokens.toml" ]; then
    # After a loss, only the copy may know that a token is revoked.
    set --
    [ $is_continued = yes ] || set -- --backup --suffix=".$now"
    copy "$@" "$STATE_DIR/tokens.toml" "$KEY_DIR/" || failed=1
fi

# After a loss, the node's keys may not fit the earlier backups, so they are copied only after a new one.
set -- "$BACKUP_DIR/interlock-${now%T*}"T*.backup
if [ $is_continued = no ] || [ ! -e "$1" ]; then
    back_up || die "the backup has failed, so the content keys were not copied"
fi

touch "$enabled"
sync "$enabled"
echo "$store $(stamp)" >"$last_run.new"
mv "$last_run.new" "$last_run"
copy_keys

find "$BACKUP_DIR/" -maxdepth 1 -name 'interlock-????????T*.backup' -mmin "+$((KEEP_DAYS * 24 * 60))" -delete
exit $failed
