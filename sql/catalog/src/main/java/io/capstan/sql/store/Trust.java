package io.capstan.sql.store;

import java.time.Duration;

/// How long a copy of the catalog or the roles is used without asking again.
///
/// Every other use verifies the catalog in its own snapshot. Stored rows depend on none of these
/// times, because a commit verifies the tables that it writes.
///
/// A node that is cut off from the catalog's leader, or from all replicas of the roles, goes on
/// with the newest copy that it can get, for as long as that lasts.
public enum Trust {
    /// A write relies on an earlier check of its transaction. That saves a round trip, and a change
    /// in between fails the commit.
    EARLIER_CHECK(250),

    /// After this time, a transaction with one snapshot notices a revocation through another node.
    RIGHTS(250),

    /// A node's lease of the catalog, for statements that do without its leader. A schema change
    /// that may concern them waits that long.
    CATALOG_LEASE(500),

    /// The catalog from which parameter types are inferred. Verifying it every time would double
    /// the round trips of drivers that prepare each statement anew; each run verifies it.
    PARAMETER_TYPES(1_000),

    /// A node's copy of the roles of an insecure cluster.
    ROLES(1_000);

    private final long micros;

    Trust(long millis) {
        micros = millis * 1_000;
    }

    public long micros() {
        return micros;
    }

    public Duration duration() {
        return Duration.ofNanos(micros * 1_000);
    }

    /// False also if the clock has stepped back.
    public boolean covers(long readMicros, long nowMicros) {
        return nowMicros >= readMicros && nowMicros - micros < readMicros;
    }
}
