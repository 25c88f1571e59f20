package io.capstan.sql.session;

import io.capstan.sql.api.SqlChanges;
import io.capstan.sql.api.SqlReplication;
import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.system.SystemSession.LogFile;
import io.capstan.sql.table.cleaner.StorageCleaner;
import io.capstan.sql.table.statistics.DatabaseCounters;
import io.capstan.sql.table.transaction.SpareValues;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Time and randomness for sessions. Many threads call it at once.
public interface Environment {
    long unixMicros();

    /// For durations that a step of the wall clock must not change.
    default long monotonicMicros() {
        return unixMicros();
    }

    /// Also the source of `gen_random_uuid()`, so it should be unpredictable.
    long randomLong();

    void sleep(long millis);

    /// The budget that all sessions share.
    default SqlMemory memory() {
        return SqlMemory.UNLIMITED;
    }

    /// Empty without a cluster.
    default Optional<SqlSagas> sagas() {
        return Optional.empty();
    }

    default SqlChanges changes() {
        throw SqlException.unsupported("a feed without a cluster");
    }

    /// Empty without a cluster.
    default Optional<SqlReplication> replication() {
        return Optional.empty();
    }

    /// How much of a backlog a replication slot sorts at once. The simulator lowers it.
    default long maxPendingChangeBytes() {
        return 256 << 20;
    }

    /// The simulator lowers it, because its tables are small.
    default int minRowsToClear() {
        return StorageCleaner.MIN_ROWS_TO_CLEAR;
    }

    default DatabaseCounters counters(String database) {
        return DatabaseCounters.NONE;
    }

    default SpareValues.File spareValues() {
        return SpareValues.File.NONE;
    }

    /// Empty without a node.
    default List<LogFile> logFiles() {
        return List.of();
    }

    /// The settings that tell the node's own configuration.
    default Map<Setting, String> nodeSettings() {
        return Collections.emptyMap();
    }
}
