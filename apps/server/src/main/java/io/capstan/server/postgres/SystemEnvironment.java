package io.capstan.server.postgres;

import io.capstan.sql.api.SqlChanges;
import io.capstan.sql.api.SqlReplication;
import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.session.Environment;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.system.SystemSession.LogFile;
import io.capstan.sql.table.statistics.DatabaseCounters;
import io.capstan.sql.table.transaction.SequenceBlocks;
import io.capstan.sql.table.transaction.SpareValues;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The machine's clock, unpredictable random numbers, feeds and sagas, for SQL functions.
final class SystemEnvironment implements Environment, SequenceBlocks.Mutex {
    private final SecureRandom random = new SecureRandom();
    private final SqlMemory memory;
    private final SqlChanges changes;
    private final Optional<SqlReplication> replication;
    private final Map<Setting, String> nodeSettings;
    private final Supplier<List<LogFile>> logFiles;
    private final SpareValues.File spareValues;
    private final NodeCounters counters = new NodeCounters();
    private volatile @Nullable SqlSagas sagas;

    SystemEnvironment(
            SqlMemory memory,
            SqlChanges changes,
            Optional<SqlReplication> replication,
            Map<Setting, String> nodeSettings,
            Supplier<List<LogFile>> logFiles,
            SpareValues.File spareValues) {
        this.spareValues = spareValues;
        this.logFiles = logFiles;
        this.nodeSettings = nodeSettings;
        this.memory = memory;
        this.changes = changes;
        this.replication = replication;
    }

    void useSagas(SqlSagas ofNode) {
        sagas = ofNode;
    }

    @Override
    public Optional<SqlSagas> sagas() {
        return Optional.ofNullable(sagas);
    }

    @Override
    public SqlChanges changes() {
        return changes;
    }

    @Override
    public Optional<SqlReplication> replication() {
        return replication;
    }

    @Override
    public SqlMemory memory() {
        return memory;
    }

    @Override
    public long unixMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    @Override
    public long monotonicMicros() {
        return System.nanoTime() / 1_000;
    }

    @Override
    public synchronized <T> T exclusively(Supplier<T> work) {
        return work.get();
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public SpareValues.File spareValues() {
        return spareValues;
    }

    @Override
    public List<LogFile> logFiles() {
        return logFiles.get();
    }

    @Override
    public DatabaseCounters counters(String database) {
        return counters.of(database);
    }

    @Override
    public Map<Setting, String> nodeSettings() {
        return nodeSettings;
    }
}
