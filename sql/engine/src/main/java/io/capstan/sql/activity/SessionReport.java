package io.capstan.sql.activity;

import io.capstan.sql.api.ReplicationSlot;
import io.capstan.sql.table.transaction.TableLocks;
import io.capstan.sql.table.write.CommandProgress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One session at one moment. Times are Unix microseconds by its node's clock, or 0 for none.
///
/// @param locks the keys of the store; empty unless they were asked for
public record SessionReport(
        int processId,
        Origin origin,
        String user,
        String database,
        String application,
        long startMicros,
        Progress progress,
        Wait waitsFor,
        long waitStartMicros,
        List<LockGroup> locks,
        List<TableLocks.Entry> tableLocks,
        Work work) {

    /// What nodes of earlier releases do not report.
    ///
    /// @param writtenTableOids of its latest transaction, which may have ended
    public record Work(
            List<Integer> writtenTableOids,
            CommandProgress.@Nullable Report command,
            List<Long> exportedSnapshots) {
        public static final Work NONE = new Work(List.of(), null, List.of());

        public Work withExports(List<Long> snapshots) {
            return new Work(writtenTableOids, command, snapshots);
        }
    }

    /// The session's node, and its client. An unknown address is empty, an unknown port 0.
    public record Origin(String node, String clientAddress, int clientPort) {
        public static final Origin NONE = new Origin("", "", 0);
    }

    /// What changes with each statement. `query` is the running one, or else the last.
    public record Progress(
            State state,
            String query,
            long transactionStartMicros,
            long queryStartMicros,
            long stateChangeMicros) {}

    /// Nodes exchange the names of these constants.
    public enum State {
        ACTIVE,
        IDLE,
        IDLE_IN_TRANSACTION,
        IDLE_IN_FAILED_TRANSACTION
    }

    /// Nodes exchange the names of these constants.
    public enum Wait {
        NOTHING,
        CLIENT,
        SLEEP,
        ROW_LOCK,
        RELATION_LOCK,
        ADVISORY_LOCK,
        CATALOG_LOCK,
        /// For replicas, or for a lock on a row that the commit writes or verifies.
        COMMIT
    }

    public SessionReport withoutLocks() {
        return with(List.of(), work);
    }

    public SessionReport with(List<LockGroup> otherLocks, Work otherWork) {
        return new SessionReport(
                processId,
                origin,
                user,
                database,
                application,
                startMicros,
                progress,
                waitsFor,
                waitStartMicros,
                otherLocks,
                tableLocks,
                otherWork);
    }

    public ReplicationSlot.User asSlotUser() {
        return new ReplicationSlot.User(processId, startMicros);
    }
}
