package interlock.client;

/** Why a node's answers cannot be relied on. */
public enum DegradedReason {
  /** It is catching up with its peers. */
  BEHIND,
  /** It hears none of its peers. */
  ISOLATED,
  /** Its clock is wrong or has jumped. */
  CLOCK,
  /** Its disk is full, so it accepts no records. */
  DISK,
  /** It lacks a pepper. */
  MISSING_PEPPER,
  /** It is fetching statements, as after a restore. */
  MISSING_CONTENT,
  /** Its program is too old for the charter. */
  UNREADABLE_CHARTER,
  /** Its feed was retired or its member was removed. */
  REMOVED,
  /** It cannot reach its cluster's database. */
  NO_DATABASE,
  /** It could not confirm in time that it has its cluster's latest writes. */
  REPLICATION_LAG,
  /** Its cluster has no leader, so other members' records do not arrive. */
  NO_LEADER,
  /** It cannot follow its cluster's log. */
  DIVERGED,
  /** Its settings differ from those of its cluster's leader. */
  CONFIGURATION,
  /** Its store has lost commits, and no operator has acknowledged that yet. */
  DATA_LOSS,
  /** A reason that is newer than this client. */
  UNKNOWN
}
