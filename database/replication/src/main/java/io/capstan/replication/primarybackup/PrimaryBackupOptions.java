package io.capstan.replication.primarybackup;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import java.util.Locale;
import java.util.Map;

/// The options of a table with `replication=primary_backup`.
///
/// - `ack`: which replicas hold a write durably when it is acknowledged.
/// - `minInSync`: with fewer replicas in sync, writes are refused.
record PrimaryBackupOptions(Ack ack, int minInSync) {
    static final String ACK = "ack";
    static final String MIN_IN_SYNC = "min_in_sync";

    enum Ack {
        /// All that are in sync.
        SYNC,
        /// The primary and one backup that is in sync, if there is one.
        SEMI_SYNC,
        /// The primary.
        ASYNC;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static PrimaryBackupOptions of(TablePolicy policy) {
        Map<String, String> options = TableProtocol.of(policy).options();
        String least = options.get(MIN_IN_SYNC);
        return new PrimaryBackupOptions(
                Ack.valueOf(options.getOrDefault(ACK, "sync").toUpperCase(Locale.ROOT)),
                least == null ? defaultMinInSync(policy.replicas()) : Integer.parseInt(least));
    }

    static int defaultMinInSync(int replicas) {
        return Math.min(2, replicas);
    }

    boolean canLoseWrites() {
        return ack != Ack.SYNC;
    }
}
