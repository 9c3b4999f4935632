//! The settings that each commit makes for itself, because a transaction pooler drops those of a session.

/// An SQL condition that is always true, as a literal for `concat!`. It makes the current transaction's
/// commit wait for the disk and any synchronous standby, whatever the server's default is.
///
/// Every acknowledged write has it in its `WHERE` clause, where it runs once and before any row is
/// locked. A script selects it first. It also limits waits for locks, and keeps the warning of a
/// cancelled commit from being suppressed.
#[macro_export]
macro_rules! durable {
    () => {
        "(SELECT concat(
            set_config('synchronous_commit', CASE current_setting('synchronous_commit')
                WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true),
            set_config('lock_timeout', '1500ms', true),
            set_config('client_min_messages', 'warning', true)) IS NOT NULL)"
    };
}
