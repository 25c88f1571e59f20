package io.capstan.sqlsim.program;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;

/// An application whose available tables have one kind of constraint. Its sessions run at READ
/// COMMITTED.
public interface ConstraintProgram {
    /// What a campaign must have done at least once.
    enum Mark implements CoverageMark {
        SOLD,
        SOLD_OUT,
        COUNTER_ASSIGNED,
        FROZEN_BY_LOST_DISK,
        FROZEN_BY_RESTORE,
        VALUE_CLAIMED,
        CLAIM_REFUSED,
        KEY_REPEATED,
        CHILD_WRITTEN,
        PARENT_REMOVED,
        ORPHAN_REMOVED,
        KILLED_IN_TRANSACTION,
        SWEPT_BESIDE_WRITERS,
        MADE_CONSISTENT,
        MADE_AVAILABLE_AGAIN,
        BACKUP_RESTORED
    }

    String AVAILABLE = "replication = multi_primary, updates = assigned, shards = ";

    List<String> schema();

    /// Its available tables, parents first.
    List<String> tables();

    /// Those that make its tables available.
    default String options() {
        return AVAILABLE + 2;
    }

    /// Runs one transaction.
    void run(SqlAttempt attempt);

    /// A backup has just replaced its rows, and no session has written since.
    void restored(SqlConnection connection);

    /// If not, a VACUUM before the last checks could only hide a fault.
    default boolean needsSweep() {
        return true;
    }

    /// Checks the laws that hold after healing, while no other session runs. It is called again if
    /// it fails.
    void checkAtRest(SqlConnection connection);

    static boolean isAvailable(SqlConnection connection, String table) {
        return connection
                        .execute(
                                "SELECT FROM pg_class WHERE relname = $1 AND reloptions::text ~ 'multi_primary'",
                                table)
                        .count()
                > 0;
    }

    /// The keys of the rows that have a conflict of this kind.
    static List<List<String>> conflicts(SqlConnection connection, String table, String kind) {
        if (!isAvailable(connection, table)) return List.of();
        return connection
                .execute(
                        "SELECT DISTINCT key FROM capstan_conflicts('"
                                + table
                                + "') WHERE kind = $1",
                        kind)
                .rows();
    }
}
