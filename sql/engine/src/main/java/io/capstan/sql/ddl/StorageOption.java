package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.store.KeyBuckets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// An option of `WITH (...)` that tunes PostgreSQL's pages or its vacuum, with the values that
/// PostgreSQL 15 accepts. Capstan has neither, so it only checks them. The exception is its own
/// option for [SpreadKeys].
record StorageOption(String name, Type type, long min, long max) {
    /// The kinds of values, with their names in messages.
    enum Type {
        BOOLEAN("boolean", "t|tr|tru|true|y|ye|yes|on|1|" + FALSE),
        SWITCH("enum", "auto|on|off|true|false|yes|no|1|0"),
        CHOICE("enum", OnPartition.CONTINUE + "|" + OnPartition.REFUSE),
        NAMES("string", ".*"),
        INTEGER("integer", NUMBER),
        REAL("floating point", NUMBER);

        private final String label;
        private final Pattern values;

        Type(String label, String values) {
            this.label = label;
            this.values = Pattern.compile(values, Pattern.CASE_INSENSITIVE);
        }
    }

    /// Old schemas say `WITH (oids = false)`, which is how every table is.
    static final String OIDS = "oids";

    private static final String FALSE = "f|fa|fal|fals|false|n|no|of|off|0";
    private static final String NUMBER = "[+-]?(\\d+(\\.\\d*)?|\\.\\d+)(e[+-]?\\d+)?";
    private static final String TOAST = "toast.";
    private static final int ANY = Integer.MAX_VALUE;
    private static final int BILLION = 1_000_000_000;
    private static final StorageOption FILLFACTOR = integer("fillfactor", 10, 100);
    private static final StorageOption BUCKETS =
            integer(SpreadKeys.OPTION, KeyBuckets.NONE, KeyBuckets.MAX);

    /// These also exist with the prefix `toast.`.
    private static final List<StorageOption> OF_VACUUM =
            List.of(
                    flag("autovacuum_enabled"),
                    integer("autovacuum_vacuum_threshold", 0, ANY),
                    real("autovacuum_vacuum_scale_factor", 100),
                    integer("autovacuum_vacuum_insert_threshold", -1, ANY),
                    real("autovacuum_vacuum_insert_scale_factor", 100),
                    real("autovacuum_vacuum_cost_delay", 100),
                    integer("autovacuum_vacuum_cost_limit", 1, 10_000),
                    integer("autovacuum_freeze_min_age", 0, BILLION),
                    integer("autovacuum_freeze_max_age", 100_000, 2 * BILLION),
                    integer("autovacuum_freeze_table_age", 0, 2 * BILLION),
                    integer("autovacuum_multixact_freeze_min_age", 0, BILLION),
                    integer("autovacuum_multixact_freeze_max_age", 10_000, 2 * BILLION),
                    integer("autovacuum_multixact_freeze_table_age", 0, 2 * BILLION),
                    integer("log_autovacuum_min_duration", -1, ANY),
                    new StorageOption("vacuum_index_cleanup", Type.SWITCH, 0, 0),
                    flag("vacuum_truncate"));

    private static final List<StorageOption> OF_TABLES =
            List.of(
                    FILLFACTOR,
                    BUCKETS,
                    new StorageOption(OnPartition.OPTION, Type.CHOICE, 0, 0),
                    new StorageOption(OnPartition.STAMPS_OPTION, Type.NAMES, 0, 0),
                    integer("autovacuum_analyze_threshold", 0, ANY),
                    real("autovacuum_analyze_scale_factor", 100),
                    integer("parallel_workers", 0, 1024),
                    integer("toast_tuple_target", 128, 8160),
                    flag("user_catalog_table"));

    private static final List<StorageOption> OF_INDEXES =
            List.of(
                    FILLFACTOR,
                    BUCKETS,
                    flag("deduplicate_items"),
                    real("vacuum_cleanup_index_scale_factor", 10L * BILLION));

    static Optional<StorageOption> ofTable(String name) {
        return find(OF_TABLES, name).or(() -> find(OF_VACUUM, name));
    }

    static void checkForTable(String name, String value) {
        if (name.equals(OIDS)) {
            flag(OIDS).check(value);
            if (!value.toLowerCase(Locale.ROOT).matches(FALSE))
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "tables declared WITH OIDS are not supported");
        } else if (name.startsWith(TOAST)) {
            String plain = name.substring(TOAST.length());
            find(OF_VACUUM, plain).orElseThrow(() -> unknown(plain)).check(value);
        } else {
            ofTable(name).orElseThrow(() -> unknown(name)).check(value);
        }
    }

    static void checkForColumn(String name, String value) {
        if (!name.matches("n_distinct(_inherited)?")) throw unknown(name);
        new StorageOption(name, Type.REAL, -1, Long.MAX_VALUE).check(value);
    }

    static void checkForIndex(IndexMethod method, String name, String value) {
        List<StorageOption> known =
                switch (method) {
                    case BTREE -> OF_INDEXES;
                    case HASH, SPGIST -> List.of(FILLFACTOR);
                    case GIST ->
                            List.of(FILLFACTOR, new StorageOption("buffering", Type.SWITCH, 0, 0));
                    case GIN ->
                            List.of(flag("fastupdate"), integer("gin_pending_list_limit", 64, ANY));
                    case HNSW -> List.of(integer("m", 2, 100), integer("ef_construction", 4, 1000));
                    case IVFFLAT -> List.of(integer("lists", 1, 32_768));
                    case BRIN ->
                            List.of(
                                    BUCKETS,
                                    flag("autosummarize"),
                                    integer("pages_per_range", 1, 131_072));
                };
        find(known, name).orElseThrow(() -> unknown(name)).check(value);
    }

    static void checkForView(String name, String value) {
        if (name.matches("security_(barrier|invoker)")) flag(name).check(value);
        else if (!name.equals("check_option")) throw unknown(name);
        else if (!value.matches("(?i)local|cascaded"))
            throw invalid("invalid value for enum option \"%s\": %s", name, value)
                    .withDetail("Valid values are \"local\" and \"cascaded\".");
    }

    private void check(String value) {
        if (!type.values.matcher(value).matches())
            throw invalid("invalid value for %s option \"%s\": %s", type.label, name, value);
        if (type != Type.INTEGER && type != Type.REAL) return;
        double number = Double.parseDouble(value);
        if (type == Type.INTEGER) number = Math.rint(number);
        if (number >= min && number <= max) return;
        String decimals = type == Type.REAL ? ".000000" : "";
        throw invalid("value %s out of bounds for option \"%s\"", value, name)
                .withDetail(
                        SqlErrors.format(
                                "Valid values are between \"%s\" and \"%s\".",
                                min + decimals, max + decimals));
    }

    private static Optional<StorageOption> find(List<StorageOption> options, String name) {
        return options.stream().filter(option -> option.name.equals(name)).findFirst();
    }

    private static SqlException unknown(String name) {
        int dot = name.indexOf('.');
        return dot < 0
                ? invalid("unrecognized parameter \"%s\"", name)
                : invalid("unrecognized parameter namespace \"%s\"", name.substring(0, dot));
    }

    private static SqlException invalid(String format, Object... values) {
        return SqlErrors.of(SqlState.INVALID_PARAMETER_VALUE, format, values);
    }

    private static StorageOption flag(String name) {
        return new StorageOption(name, Type.BOOLEAN, 0, 0);
    }

    private static StorageOption integer(String name, int min, int max) {
        return new StorageOption(name, Type.INTEGER, min, max);
    }

    private static StorageOption real(String name, long max) {
        return new StorageOption(name, Type.REAL, 0, max);
    }
}
