package io.capstan.sql.session.setting;

import static io.capstan.sql.session.setting.SettingType.BOOLEAN;
import static io.capstan.sql.session.setting.SettingType.oneOf;
import static io.capstan.sql.session.setting.SettingType.switchOr;
import static io.capstan.sql.session.setting.Unit.BLOCKS;
import static io.capstan.sql.session.setting.Unit.KILOBYTES;
import static io.capstan.sql.session.setting.Unit.MILLISECONDS;
import static io.capstan.sql.session.setting.Unit.NONE;

import java.util.List;
import java.util.stream.Stream;

/// A setting that only tunes PostgreSQL, and so changes no result there. It takes the values that
/// PostgreSQL 15 takes, SHOW repeats them, and only the planner reads a few.
record TuningSetting(String sqlName, String initialValue, SettingType type)
        implements SettingDefinition {
    private static final int MAX = Integer.MAX_VALUE;
    private static final List<String> PLANNER_METHODS =
            List.of(
                    "enable_bitmapscan",
                    "enable_hashjoin",
                    "enable_mergejoin",
                    "enable_nestloop",
                    "enable_seqscan");

    static List<TuningSetting> all() {
        return Stream.of(
                        switches(),
                        planner(),
                        resources(),
                        durability(),
                        maintenance(),
                        network(),
                        vectorIndexes())
                .flatMap(group -> group)
                .toList();
    }

    @Override
    public String description() {
        if (sqlName.startsWith("pg_trgm.")) return "From which similarity on its operator is true.";
        return PLANNER_METHODS.contains(sqlName)
                ? "Lets the planner choose this method when another would work too."
                : "No effect: it only tunes PostgreSQL.";
    }

    @Override
    public String normalize(String value) {
        return type.normalize(this, value);
    }

    private static Stream<TuningSetting> switches() {
        String on =
                """
                enable_async_append enable_bitmapscan enable_gathermerge enable_hashagg
                enable_hashjoin enable_incremental_sort enable_indexonlyscan enable_indexscan
                enable_material enable_memoize enable_mergejoin enable_nestloop
                enable_parallel_append enable_parallel_hash enable_partition_pruning enable_seqscan
                enable_sort enable_tidscan geqo jit_expressions jit_tuple_deforming
                parallel_leader_participation track_counts wal_init_zero wal_recycle\
                """;
        String off =
                """
                enable_partitionwise_aggregate enable_partitionwise_join jit synchronize_seqscans
                track_io_timing track_wal_io_timing\
                """;
        return Stream.concat(switches(on, "on"), switches(off, "off"));
    }

    private static Stream<TuningSetting> planner() {
        return Stream.of(
                cost("cpu_index_tuple_cost", "0.005", 0),
                cost("cpu_operator_cost", "0.0025", 0),
                cost("cpu_tuple_cost", "0.01", 0),
                cost("jit_above_cost", "100000", -1),
                cost("jit_inline_above_cost", "500000", -1),
                cost("jit_optimize_above_cost", "500000", -1),
                cost("parallel_setup_cost", "1000", 0),
                cost("parallel_tuple_cost", "0.1", 0),
                cost("random_page_cost", "4", 0),
                cost("seq_page_cost", "1", 0),
                real("cursor_tuple_fraction", "0.1", NONE, 0, 1),
                real("pg_trgm.similarity_threshold", "0.3", NONE, 0, 1),
                real("pg_trgm.word_similarity_threshold", "0.6", NONE, 0, 1),
                real("pg_trgm.strict_word_similarity_threshold", "0.5", NONE, 0, 1),
                integer("gin_fuzzy_search_limit", "0", NONE, 0, Integer.MAX_VALUE),
                real("geqo_seed", "0", NONE, 0, 1),
                real("geqo_selection_bias", "2", NONE, 1.5, 2),
                real("recursive_worktable_factor", "10", NONE, 0.001, 1e6),
                integer("default_statistics_target", "100", NONE, 1, 10_000),
                integer("effective_cache_size", "4GB", BLOCKS, 1, MAX),
                integer("from_collapse_limit", "8", NONE, 1, MAX),
                integer("geqo_effort", "5", NONE, 1, 10),
                integer("geqo_generations", "0", NONE, 0, MAX),
                integer("geqo_pool_size", "0", NONE, 0, MAX),
                integer("geqo_threshold", "12", NONE, 2, MAX),
                integer("join_collapse_limit", "8", NONE, 1, MAX),
                integer("min_parallel_index_scan_size", "512kB", BLOCKS, 0, MAX / 3),
                integer("min_parallel_table_scan_size", "8MB", BLOCKS, 0, MAX / 3),
                new TuningSetting("constraint_exclusion", "partition", switchOr("partition")),
                new TuningSetting("force_parallel_mode", "off", switchOr("regress")),
                new TuningSetting(
                        "plan_cache_mode",
                        "auto",
                        oneOf("auto", "force_generic_plan", "force_custom_plan")));
    }

    private static Stream<TuningSetting> resources() {
        return Stream.of(
                integer("backend_flush_after", "0", BLOCKS, 0, 256),
                integer("deadlock_timeout", "1s", MILLISECONDS, 1, MAX),
                integer("effective_io_concurrency", "1", NONE, 0, 1000),
                integer("gin_pending_list_limit", "4MB", KILOBYTES, 64, MAX),
                real("hash_mem_multiplier", "2", NONE, 1, 1000),
                integer("logical_decoding_work_mem", "64MB", KILOBYTES, 64, MAX),
                integer("max_parallel_workers", "8", NONE, 0, 1024),
                integer("max_parallel_workers_per_gather", "2", NONE, 0, 1024),
                integer("temp_buffers", "8MB", BLOCKS, 100, MAX / 2),
                integer("temp_file_limit", "-1", KILOBYTES, -1, MAX),
                integer("work_mem", "4MB", KILOBYTES, 64, MAX),
                new TuningSetting("default_toast_compression", "pglz", oneOf("pglz", "lz4")));
    }

    private static Stream<TuningSetting> durability() {
        return Stream.of(
                integer("commit_delay", "0", NONE, 0, 100_000),
                integer("commit_siblings", "5", NONE, 0, 1000),
                integer("wal_skip_threshold", "2MB", KILOBYTES, 0, MAX),
                new TuningSetting(
                        "synchronous_commit",
                        "on",
                        switchOr("local", "remote_write", "remote_apply")),
                new TuningSetting("wal_compression", "off", switchOr("pglz", "lz4", "zstd")));
    }

    private static Stream<TuningSetting> maintenance() {
        return Stream.of(
                integer("maintenance_io_concurrency", "10", NONE, 0, 1000),
                integer("maintenance_work_mem", "64MB", KILOBYTES, 1024, MAX),
                integer("max_parallel_maintenance_workers", "2", NONE, 0, 1024),
                real("vacuum_cost_delay", "0", MILLISECONDS, 0, 100),
                integer("vacuum_cost_limit", "200", NONE, 1, 10_000),
                integer("vacuum_cost_page_dirty", "20", NONE, 0, 10_000),
                integer("vacuum_cost_page_hit", "1", NONE, 0, 10_000),
                integer("vacuum_cost_page_miss", "2", NONE, 0, 10_000),
                integer("vacuum_failsafe_age", "1600000000", NONE, 0, 2_100_000_000),
                integer("vacuum_freeze_min_age", "50000000", NONE, 0, 1_000_000_000),
                integer("vacuum_freeze_table_age", "150000000", NONE, 0, 2_000_000_000),
                integer("vacuum_multixact_failsafe_age", "1600000000", NONE, 0, 2_100_000_000),
                integer("vacuum_multixact_freeze_min_age", "5000000", NONE, 0, 1_000_000_000),
                integer("vacuum_multixact_freeze_table_age", "150000000", NONE, 0, 2_000_000_000));
    }

    private static Stream<TuningSetting> network() {
        return Stream.of(integer("client_connection_check_interval", "0", MILLISECONDS, 0, MAX));
    }

    /// Those of pgvector 0.8.
    private static Stream<TuningSetting> vectorIndexes() {
        return Stream.of(
                integer("hnsw.ef_search", "40", NONE, 1, 1000),
                integer("hnsw.max_scan_tuples", "20000", NONE, 1, MAX),
                real("hnsw.scan_mem_multiplier", "1", NONE, 1, 1000),
                new TuningSetting(
                        "hnsw.iterative_scan",
                        "off",
                        oneOf("off", "relaxed_order", "strict_order")),
                integer("ivfflat.probes", "1", NONE, 1, 32_768),
                integer("ivfflat.max_probes", "32768", NONE, 1, 32_768),
                new TuningSetting("ivfflat.iterative_scan", "off", oneOf("off", "relaxed_order")));
    }

    private static Stream<TuningSetting> switches(String names, String initialValue) {
        return Stream.of(names.split("\\s"))
                .map(name -> new TuningSetting(name, initialValue, BOOLEAN));
    }

    private static TuningSetting cost(String name, String initialValue, double min) {
        return real(name, initialValue, NONE, min, Double.MAX_VALUE);
    }

    private static TuningSetting integer(
            String name, String initialValue, Unit unit, int min, int max) {
        return new TuningSetting(name, initialValue, new Amount(unit, true, min, max));
    }

    private static TuningSetting real(
            String name, String initialValue, Unit unit, double min, double max) {
        return new TuningSetting(name, initialValue, new Amount(unit, false, min, max));
    }
}
