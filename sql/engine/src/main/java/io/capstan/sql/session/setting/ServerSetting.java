package io.capstan.sql.session.setting;

import io.capstan.sql.api.ReplicationSlot;
import java.util.List;

/// A setting of PostgreSQL's server that tools read, and no session can change. Its value says what
/// Capstan does, or else is PostgreSQL's default.
record ServerSetting(String sqlName, String initialValue, SettingType type, String description)
        implements SettingDefinition {
    private static final String SLOTS = Integer.toString(ReplicationSlot.MAX_SLOTS);
    private static final String NO_LOG = "There is no write-ahead log in PostgreSQL's format.";
    private static final String ANALYSIS = "How many changed rows start a table's next analysis.";
    private static final String NO_EFFECT = "No effect: it only tunes PostgreSQL.";

    static List<ServerSetting> all() {
        return List.of(
                of("archive_mode", "off", NO_LOG),
                of(
                        "autovacuum",
                        "on",
                        "Old versions are removed, and tables analyzed, in the background."),
                of("autovacuum_analyze_scale_factor", "0.1", ANALYSIS),
                of("autovacuum_analyze_threshold", "50", ANALYSIS),
                of("autovacuum_freeze_max_age", "200000000", NO_EFFECT),
                of("autovacuum_max_workers", "3", NO_EFFECT),
                of(
                        "autovacuum_naptime",
                        "1min",
                        "The least pause between two analyses of a table."),
                of("autovacuum_vacuum_insert_scale_factor", "0.2", NO_EFFECT),
                of("autovacuum_vacuum_insert_threshold", "1000", NO_EFFECT),
                of("autovacuum_vacuum_scale_factor", "0.2", NO_EFFECT),
                of("autovacuum_vacuum_threshold", "50", NO_EFFECT),
                of("block_size", "8192", "The unit of the settings that count blocks."),
                of("cluster_name", "", NO_EFFECT),
                of("data_checksums", "on", "Stored data has checksums."),
                of("data_directory_mode", "0700", "pg_recvlogical gives its files this mode."),
                of("hot_standby", "off", "No node is a standby."),
                of("max_function_args", "100", "The most arguments of a function."),
                of("max_locks_per_transaction", "64", NO_EFFECT),
                of("max_logical_replication_workers", "0", NO_LOG),
                of("max_prepared_transactions", "0", "PREPARE TRANSACTION is refused."),
                of(
                        "max_replication_slots",
                        SLOTS,
                        "How many replication slots a cluster can have."),
                of("max_wal_senders", SLOTS, "Each replication slot can have one reader."),
                of("max_worker_processes", "8", NO_EFFECT),
                new ServerSetting(
                        "shared_buffers",
                        "128MB",
                        new Amount(Unit.BLOCKS, true, 16, Integer.MAX_VALUE),
                        NO_EFFECT),
                of("superuser_reserved_connections", "0", "No sessions are reserved."),
                of("synchronous_standby_names", "", "No node is a standby."),
                of("track_activities", "on", "pg_stat_activity shows what sessions do."),
                of("track_activity_query_size", "1024", "Where pg_stat_activity cuts a query."),
                of("track_commit_timestamp", "off", "SQL cannot read the times of commits."),
                of("track_functions", "none", "Calls of functions are not counted."),
                of("wal_level", "logical", "Replication slots can read the changes."),
                of("wal_segment_size", "16MB", NO_LOG));
    }

    private static ServerSetting of(String name, String value, String description) {
        return new ServerSetting(name, value, SettingType.READ_ONLY, description);
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public String normalize(String value) {
        throw cannotChange();
    }
}
