package io.capstan.sql.session.setting;

import static io.capstan.sql.session.setting.SettingType.ANY_TEXT;
import static io.capstan.sql.session.setting.SettingType.BOOLEAN;
import static io.capstan.sql.session.setting.SettingType.DURATION;
import static io.capstan.sql.session.setting.SettingType.ISOLATION;
import static io.capstan.sql.session.setting.SettingType.READ_ONLY;
import static io.capstan.sql.session.setting.SettingType.fixed;
import static io.capstan.sql.session.setting.SettingType.oneOf;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Every built-in setting, with its name, its initial value and the values that it accepts. Many
/// exist because clients set or read them; those accept only what Capstan really does.
@SuppressWarnings("ImmutableEnumChecker") // a SettingType has no state
public enum Setting {
    APPLICATION_NAME("application_name", "", ANY_TEXT, "The client's name."),
    BYTEA_OUTPUT("bytea_output", "hex", fixed("hex"), "How bytea is printed."),
    CONSISTENCY(
            "capstan.consistency",
            "",
            SettingType.CONSISTENCY,
            "The consistency level; empty for each table's own."),
    STATEMENT_MEMORY(
            "capstan.statement_memory",
            "64MB",
            SettingType.MEMORY,
            "The most memory that a statement may hold in rows."),
    CHECK_FUNCTION_BODIES(
            "check_function_bodies", "on", BOOLEAN, "No effect: users cannot define functions."),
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
            fixed("(iso|mdy|us)(, *(iso|mdy|us))?"),
            "How dates are printed and read."),
    DEFAULT_ACCESS_METHOD(
            "default_table_access_method",
            "heap",
            fixed("heap"),
            "The access method that the catalog shows."),
    DEFAULT_TABLESPACE("default_tablespace", "", fixed(""), "There are no tablespaces."),
    DEFAULT_DEFERRABLE(
            "default_transaction_deferrable",
            "off",
            SettingType.FIXED_BOOLEAN,
            "No transaction is deferrable."),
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
    IS_SUPERUSER("is_superuser", "on", READ_ONLY, "Always on; see pg_roles.rolsuper."),
    PASSWORD_ENCRYPTION(
            "password_encryption", "scram-sha-256", READ_ONLY, "How passwords are stored."),
    JIT("jit", "off", SettingType.FIXED_BOOLEAN, "Queries are not compiled."),
    LC_COLLATE("lc_collate", "C", READ_ONLY, "Text is ordered by its bytes."),
    LC_CTYPE("lc_ctype", "C", READ_ONLY, "The locale of character classes."),
    LC_MESSAGES("lc_messages", "C", fixed("c|posix|en_.*"), "Messages are in English."),
    LOCK_TIMEOUT("lock_timeout", "0", DURATION, "How long a statement may wait for one lock."),
    MAX_IDENTIFIER_LENGTH("max_identifier_length", "63", READ_ONLY, "The most bytes in a name."),
    MAX_INDEX_KEYS("max_index_keys", "32", READ_ONLY, "The most columns in an index."),
    ROLE("role", "none", fixed("none"), "There are no roles to switch to."),
    ROW_SECURITY("row_security", "on", BOOLEAN, "No effect: there are no row policies."),
    SEARCH_PATH("search_path", "\"$user\", public", ANY_TEXT, "The schemas of unqualified names."),
    SERVER_ENCODING("server_encoding", "UTF8", READ_ONLY, "The character set of stored text."),
    SERVER_VERSION(
            "server_version", "15.0", READ_ONLY, "The PostgreSQL version that Capstan follows."),
    SERVER_VERSION_NUMBER(
            "server_version_num", "150000", READ_ONLY, "The same version as a number."),
    SESSION_AUTHORIZATION("session_authorization", "", fixed("(?!)"), "The connected user."),
    STANDARD_STRINGS(
            "standard_conforming_strings",
            "on",
            SettingType.FIXED_BOOLEAN,
            "A backslash in '...' is an ordinary character."),
    STATEMENT_TIMEOUT("statement_timeout", "0", DURATION, "How long a statement may run."),
    SYNCHRONIZE_SCANS(
            "synchronize_seqscans",
            "off",
            SettingType.FIXED_BOOLEAN,
            "Every scan starts at the first row."),
    SYNCHRONOUS_COMMIT(
            "synchronous_commit",
            "on",
            SettingType.FIXED_BOOLEAN,
            "Every commit waits until it is durable."),
    TIME_ZONE(
            "TimeZone",
            "UTC",
            SettingType.TIME_ZONE,
            "The zone in which times are printed and read."),
    TRANSACTION_DEFERRABLE(
            "transaction_deferrable",
            "off",
            SettingType.FIXED_BOOLEAN,
            "No transaction is deferrable."),
    TRANSACTION_ISOLATION(
            "transaction_isolation",
            "read committed",
            ISOLATION,
            "The isolation level of this transaction."),
    TRANSACTION_READ_ONLY(
            "transaction_read_only", "off", BOOLEAN, "Whether this transaction is read-only."),
    XML_OPTION("xmloption", "content", fixed("content"), "There is no xml type.");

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

    public static Optional<Setting> find(String name) {
        return Arrays.stream(values())
                .filter(setting -> setting.sqlName.equalsIgnoreCase(name))
                .findFirst();
    }

    public String sqlName() {
        return sqlName;
    }

    public String initialValue() {
        return initialValue;
    }

    public String description() {
        return description;
    }

    String normalize(String value) {
        return type.normalize(this, value);
    }

    SqlException invalid(String value) {
        return SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "invalid value for parameter \"%s\": \"%s\"",
                sqlName,
                value);
    }

    SqlException unsupported(String value) {
        return SqlException.unsupported(sqlName + " = '" + value + "'").withDetail(description);
    }
}
