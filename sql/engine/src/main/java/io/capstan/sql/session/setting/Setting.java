package io.capstan.sql.session.setting;

import static io.capstan.sql.session.setting.SettingType.ANY_TEXT;
import static io.capstan.sql.session.setting.SettingType.BOOLEAN;
import static io.capstan.sql.session.setting.SettingType.DURATION;
import static io.capstan.sql.session.setting.SettingType.ISOLATION;
import static io.capstan.sql.session.setting.SettingType.READ_ONLY;
import static io.capstan.sql.session.setting.SettingType.fixed;
import static io.capstan.sql.session.setting.SettingType.oneOf;

import io.capstan.sql.activity.StatementTable;
import io.capstan.sql.type.time.DateStyle;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The built-in settings, each with its name, its initial value and the values that it accepts.
/// Many exist because clients set or read them; those accept only what Capstan really does.
@SuppressWarnings("ImmutableEnumChecker") // a SettingType has no state
public enum Setting implements SettingDefinition {
    APPLICATION_NAME("application_name", "", ANY_TEXT, "The client's name."),
    ARRAY_NULLS("array_nulls", "on", SettingType.FIXED_BOOLEAN, "NULL in an array is a null."),
    BACKSLASH_QUOTE(
            "backslash_quote",
            "safe_encoding",
            fixed("safe_encoding|on"),
            "A backslash can escape a quote in every encoding of clients."),
    BYTEA_OUTPUT("bytea_output", "hex", oneOf("escape", "hex"), "How bytea is printed."),
    BATCH_AMEND(
            "capstan.batch_amend",
            "off",
            BOOLEAN,
            "Whether another statement may continue a run of batches."),
    BATCH_NAME("capstan.batch_name", "", ANY_TEXT, "The run of batches to begin or continue."),
    BATCH_ROWS(
            "capstan.batch_rows",
            "0",
            Amount.BATCH_ROWS,
            "The rows that UPDATE and DELETE examine in each transaction; 0 for all."),
    COMMIT(
            "capstan.commit",
            "auto",
            oneOf("auto", "2pc", "3pc"),
            "The commit protocol of transactions over several shards."),
    CONSISTENCY(
            "capstan.consistency",
            "",
            SettingType.CONSISTENCY,
            "The consistency level, with its fallbacks; empty for each table's own."),
    SESSION_TOKEN(
            "capstan.session_token", "", ANY_TEXT, "What reads at a session level must include."),
    CHUNK_THRESHOLD(
            "capstan.chunk_threshold",
            "1MB",
            SettingType.CHUNK_THRESHOLD,
            "The size beyond which a row stores its large values in chunks."),
    STAGING_THRESHOLD(
            "capstan.staging_threshold",
            "100000",
            SettingType.STAGING_ROWS,
            "The writes from which on a statement stages them at the shards; 0 for never."),
    DISTRIBUTED_BUILD_ROWS(
            "capstan.distributed_build_rows",
            "500000",
            Amount.COUNT,
            "The rows of a table from which on the nodes that hold it build its indexes."),
    GRANT_BY_NAME(
            "capstan.grant_by_name",
            "off",
            BOOLEAN,
            "Whether GRANT gives grants on the names of tables."),
    PUSHDOWN(
            "capstan.pushdown",
            "on",
            oneOf("on", "off", "always"),
            "Whether filters and aggregates run at the shards."),
    STATEMENT_MEMORY(
            "capstan.statement_memory",
            "64MB",
            SettingType.MEMORY,
            "The most memory that a statement may hold in rows."),
    TENTATIVE(
            "capstan.tentative",
            "allow",
            oneOf("allow", "refuse"),
            "Whether the session may commit tentatively while its side has no majority."),
    WAIT_FOR_ABSENT_NODES(
            "capstan.wait_for_absent_nodes",
            "on",
            BOOLEAN,
            "Whether discarding data of an available table waits for all nodes."),
    CHECK_FUNCTION_BODIES(
            "check_function_bodies", "on", BOOLEAN, "Whether CREATE FUNCTION checks the body."),
    CLIENT_ENCODING("client_encoding", "UTF8", SettingType.ENCODING, "The client's character set."),
    CLIENT_MIN_MESSAGES(
            "client_min_messages",
            "notice",
            oneOf(
                    "debug5", "debug4", "debug3", "debug2", "debug1", "log", "notice", "warning",
                    "error"),
            "The least severe notices that are sent."),
    DATE_STYLE(
            "DateStyle",
            "ISO, MDY",
            (_, value) -> DateStyle.DEFAULT.with(value).toString(),
            "How dates are printed and read."),
    DEFAULT_ACCESS_METHOD(
            "default_table_access_method",
            "heap",
            fixed("heap"),
            "The access method that the catalog shows."),
    DEFAULT_TABLESPACE("default_tablespace", "", fixed(""), "There are no tablespaces."),
    DEFAULT_TEXT_SEARCH_CONFIG(
            "default_text_search_config",
            "pg_catalog.english",
            SettingType.SEARCH_CONFIGURATION,
            "The configuration of text search where a call names none."),
    DEFAULT_DEFERRABLE(
            "default_transaction_deferrable",
            "off",
            BOOLEAN,
            "No effect: a snapshot is serializable without waiting."),
    DEFAULT_ISOLATION(
            "default_transaction_isolation",
            "read committed",
            ISOLATION,
            "The isolation level of new transactions."),
    DEFAULT_READ_ONLY(
            "default_transaction_read_only",
            "off",
            BOOLEAN,
            "Whether new transactions are read-only."),
    DEFAULT_WITH_OIDS("default_with_oids", "off", SettingType.FIXED_BOOLEAN, "Rows have no oids."),
    ESCAPE_WARNING("escape_string_warning", "on", BOOLEAN, "No effect: there is no such warning."),
    EXTRA_FLOAT_DIGITS(
            "extra_float_digits",
            "1",
            SettingType.FLOAT_DIGITS,
            "Above 0: floats are printed exactly."),
    IDLE_IN_TRANSACTION_TIMEOUT(
            "idle_in_transaction_session_timeout",
            "0",
            DURATION,
            "How long a client may be silent in a transaction block."),
    IDLE_TIMEOUT(
            "idle_session_timeout",
            "0",
            DURATION,
            "How long a client may be silent outside a transaction block."),
    IN_HOT_STANDBY("in_hot_standby", "off", READ_ONLY, "Every node accepts writes."),
    INTEGER_DATETIMES("integer_datetimes", "on", READ_ONLY, "Times are counts of microseconds."),
    INTERVAL_STYLE(
            "IntervalStyle", "postgres", SettingType.INTERVAL_STYLE, "How intervals are printed."),
    IS_SUPERUSER("is_superuser", "on", READ_ONLY, "Whether the user may administer everything."),
    PASSWORD_ENCRYPTION(
            "password_encryption", "scram-sha-256", READ_ONLY, "How passwords are stored."),
    STATEMENTS_MAX(
            "pg_stat_statements.max",
            Integer.toString(StatementTable.MAX_STATEMENTS),
            READ_ONLY,
            "The most statements of which a node keeps totals."),
    STATEMENTS_TRACK(
            "pg_stat_statements.track",
            "top",
            fixed("top"),
            "Only the clients' own statements count."),
    PRELOADED_LIBRARIES(
            "shared_preload_libraries", "pg_stat_statements", READ_ONLY, "What is built in."),
    LC_COLLATE("lc_collate", "C", READ_ONLY, "The locale by which text sorts."),
    LC_CTYPE("lc_ctype", "C", READ_ONLY, "The locale of character classes."),
    LC_MESSAGES("lc_messages", "C", fixed("c|posix|en_.*"), "Messages are in English."),
    LC_MONETARY("lc_monetary", "C", SettingType.MONETARY, "Money is in dollars."),
    LC_NUMERIC(
            "lc_numeric",
            "C",
            fixed("c|posix|c\\.utf-?8|en_us.*"),
            "Numbers have a decimal point."),
    LC_TIME(
            "lc_time",
            "C",
            fixed("c|posix|c\\.utf-?8|en_.*"),
            "Months and days have English names."),
    LOCK_TIMEOUT("lock_timeout", "0", DURATION, "How long a statement may wait for one lock."),
    LOG_MIN_DURATION(
            "log_min_duration_statement",
            "-1",
            Amount.LOG_DURATION,
            "Statements that take at least this long are logged; -1 for none."),
    LOG_STATEMENT(
            "log_statement",
            "none",
            fixed("none"),
            "Only log_min_duration_statement logs statements."),
    MAX_CONNECTIONS("max_connections", "1", READ_ONLY, "The most sessions of this node."),
    MAX_IDENTIFIER_LENGTH("max_identifier_length", "63", READ_ONLY, "The most bytes in a name."),
    MAX_INDEX_KEYS("max_index_keys", "32", READ_ONLY, "The most columns in an index."),
    PORT("port", "0", READ_ONLY, "The SQL port of this node."),
    QUOTE_ALL_IDENTIFIERS(
            "quote_all_identifiers",
            "off",
            SettingType.FIXED_BOOLEAN,
            "Definitions quote only the names that need it."),
    REPLICATION_ROLE(
            "session_replication_role",
            "origin",
            oneOf("origin", "replica", "local"),
            "With replica, foreign keys and ordinary triggers are off. Only administrators can set it."),
    ROLE("role", "none", ANY_TEXT, "The role whose privileges the session has."),
    ROW_SECURITY(
            "row_security", "on", BOOLEAN, "If off, a query fails where a policy would apply."),
    SEARCH_PATH("search_path", "\"$user\", public", ANY_TEXT, "The schemas of unqualified names."),
    SERVER_ENCODING("server_encoding", "UTF8", READ_ONLY, "The character set of stored text."),
    SERVER_VERSION(
            "server_version", "15.0", READ_ONLY, "The PostgreSQL version that Capstan follows."),
    SERVER_VERSION_NUMBER(
            "server_version_num", "150000", READ_ONLY, "The same version as a number."),
    SESSION_AUTHORIZATION(
            "session_authorization", "", ANY_TEXT, "The user as whom the session runs."),
    SSL("ssl", "off", READ_ONLY, "Whether connections use TLS."),
    STANDARD_STRINGS(
            "standard_conforming_strings",
            "on",
            BOOLEAN,
            "Whether a backslash in '...' is an ordinary character."),
    STATEMENT_TIMEOUT("statement_timeout", "0", DURATION, "How long a statement may run."),
    TEMP_TABLESPACES("temp_tablespaces", "", fixed(""), "There are no tablespaces."),
    KEEPALIVES_COUNT(
            "tcp_keepalives_count",
            "0",
            Amount.COUNT,
            "The unanswered probes that end the connection; 0 for the node's default."),
    KEEPALIVES_IDLE(
            "tcp_keepalives_idle",
            "0",
            Amount.SECONDS,
            "The silence before the client's host is probed; 0 for the node's default."),
    KEEPALIVES_INTERVAL(
            "tcp_keepalives_interval",
            "0",
            Amount.SECONDS,
            "The time between probes of the client's host; 0 for the node's default."),
    TCP_USER_TIMEOUT(
            "tcp_user_timeout",
            "0",
            DURATION,
            "How long the client's host may leave data unacknowledged; 0 for the node's default."),
    TIME_ZONE(
            "TimeZone",
            "UTC",
            SettingType.TIME_ZONE,
            "The zone in which times are printed and read."),
    TRANSACTION_DEFERRABLE(
            "transaction_deferrable",
            "off",
            BOOLEAN,
            "No effect: a snapshot is serializable without waiting."),
    TRANSACTION_ISOLATION(
            "transaction_isolation",
            "read committed",
            ISOLATION,
            "The isolation level of this transaction."),
    TRANSACTION_READ_ONLY(
            "transaction_read_only", "off", BOOLEAN, "Whether this transaction is read-only."),
    TRANSACTION_TIMEOUT(
            "transaction_timeout",
            "0",
            fixed("0"),
            "Transactions have no time limit. The pg_dump of PostgreSQL 17 sets it."),
    TRANSFORM_NULL_EQUALS(
            "transform_null_equals",
            "off",
            SettingType.FIXED_BOOLEAN,
            "A comparison with NULL is NULL."),
    WAL_SENDER_TIMEOUT(
            "wal_sender_timeout",
            "1min",
            DURATION,
            "How long the reader of a replication slot may be silent; 0 for no limit."),
    XML_OPTION(
            "xmloption",
            "content",
            fixed("content"),
            "An xml value need not have one root element.");

    /// The settings whose changes the protocol reports to the client.
    static final List<Setting> REPORTED =
            List.of(
                    APPLICATION_NAME,
                    CLIENT_ENCODING,
                    DATE_STYLE,
                    DEFAULT_READ_ONLY,
                    IN_HOT_STANDBY,
                    INTEGER_DATETIMES,
                    INTERVAL_STYLE,
                    IS_SUPERUSER,
                    SERVER_ENCODING,
                    SERVER_VERSION,
                    SESSION_AUTHORIZATION,
                    STANDARD_STRINGS,
                    TIME_ZONE);

    private static final SortedMap<String, SettingDefinition> BY_NAME = byName();

    private final String sqlName;
    private final String initialValue;
    private final SettingType type;
    private final String description;

    Setting(String sqlName, String initialValue, SettingType type, String description) {
        this.sqlName = sqlName;
        this.initialValue = initialValue;
        this.type = type;
        this.description = description;
    }

    public static Optional<SettingDefinition> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /// With the tuning settings, in the order of their names.
    public static Collection<SettingDefinition> all() {
        return BY_NAME.values();
    }

    private static SortedMap<String, SettingDefinition> byName() {
        SortedMap<String, SettingDefinition> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Setting setting : values()) all.put(setting.sqlName, setting);
        for (TuningSetting setting : TuningSetting.all()) all.put(setting.sqlName(), setting);
        for (ServerSetting setting : ServerSetting.all()) all.put(setting.sqlName(), setting);
        return Collections.unmodifiableSortedMap(all);
    }

    @Override
    public String sqlName() {
        return sqlName;
    }

    @Override
    public String initialValue() {
        return initialValue;
    }

    @Override
    public String description() {
        return description;
    }

    SettingType type() {
        return type;
    }

    @Override
    public boolean isReadOnly() {
        return type.equals(READ_ONLY);
    }

    @Override
    public String normalize(String value) {
        return type.normalize(this, value);
    }
}
