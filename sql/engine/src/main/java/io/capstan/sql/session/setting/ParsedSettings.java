package io.capstan.sql.session.setting;

import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.wire.TcpTimeouts;
import io.capstan.sql.store.PushdownMode;
import io.capstan.sql.type.TextStyle;
import io.capstan.sql.type.time.DateStyle;
import io.capstan.sql.type.time.IntervalStyle;
import io.capstan.sql.type.time.TimeZones;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings that every statement needs, parsed once when they change. A timeout of 0 means no
/// limit. `stagingRows` is 0 under three-phase commit, which cannot commit staged writes.
public record ParsedSettings(
        ZoneId timeZone,
        TextStyle style,
        boolean hasStandardStrings,
        String user,
        List<String> searchPath,
        @Nullable LevelChoice level,
        PushdownMode pushdown,
        Optional<CommitProtocol> commitProtocol,
        long statementMemoryBytes,
        int stagingRows,
        int batchRows,
        int chunkThresholdBytes,
        long statementTimeoutMillis,
        long lockTimeoutMillis,
        long walSenderTimeoutMillis,
        long idleTimeoutMillis,
        long idleInTransactionTimeoutMillis,
        long logMinDurationMillis,
        TcpTimeouts tcpTimeouts) {

    private static final Pattern SCHEMA = Pattern.compile("\"((?:[^\"]++|\"\")*+)\"|([^,\\s]+)");

    static ParsedSettings of(Function<Setting, String> values) {
        Function<Setting, Long> millis =
                setting -> (long) Amount.TIMEOUT.parse(setting, values.apply(setting));
        String role = values.apply(Setting.ROLE);
        String user =
                role.equals(Setting.ROLE.initialValue())
                        ? values.apply(Setting.SESSION_AUTHORIZATION)
                        : role;
        return new ParsedSettings(
                TimeZones.parse(values.apply(Setting.TIME_ZONE)),
                style(values),
                values.apply(Setting.STANDARD_STRINGS).equals("on"),
                user,
                schemas(values.apply(Setting.SEARCH_PATH), user),
                SettingType.level(values.apply(Setting.CONSISTENCY)).orElse(null),
                PushdownMode.valueOf(values.apply(Setting.PUSHDOWN).toUpperCase(Locale.ROOT)),
                CommitProtocol.named(values.apply(Setting.COMMIT)),
                (long)
                                Amount.STATEMENT_MEMORY.parse(
                                        Setting.STATEMENT_MEMORY,
                                        values.apply(Setting.STATEMENT_MEMORY))
                        << 10,
                values.apply(Setting.COMMIT).equals("3pc")
                        ? 0
                        : (int)
                                Amount.STAGING_ROWS.parse(
                                        Setting.STAGING_THRESHOLD,
                                        values.apply(Setting.STAGING_THRESHOLD)),
                integer(Amount.BATCH_ROWS, Setting.BATCH_ROWS, values),
                (int)
                                Amount.CHUNK_THRESHOLD.parse(
                                        Setting.CHUNK_THRESHOLD,
                                        values.apply(Setting.CHUNK_THRESHOLD))
                        << 10,
                millis.apply(Setting.STATEMENT_TIMEOUT),
                millis.apply(Setting.LOCK_TIMEOUT),
                millis.apply(Setting.WAL_SENDER_TIMEOUT),
                millis.apply(Setting.IDLE_TIMEOUT),
                millis.apply(Setting.IDLE_IN_TRANSACTION_TIMEOUT),
                logMinDuration(values.apply(Setting.LOG_MIN_DURATION)),
                new TcpTimeouts(
                        integer(Amount.SECONDS, Setting.KEEPALIVES_IDLE, values),
                        integer(Amount.SECONDS, Setting.KEEPALIVES_INTERVAL, values),
                        integer(Amount.COUNT, Setting.KEEPALIVES_COUNT, values),
                        integer(Amount.TIMEOUT, Setting.TCP_USER_TIMEOUT, values)));
    }

    private static int integer(Amount type, Setting setting, Function<Setting, String> values) {
        String value = values.apply(setting);
        return value.equals("0") ? 0 : (int) type.parse(setting, value);
    }

    private static TextStyle style(Function<Setting, String> values) {
        return new TextStyle(
                DateStyle.DEFAULT.with(values.apply(Setting.DATE_STYLE)),
                IntervalStyle.valueOf(
                        values.apply(Setting.INTERVAL_STYLE).toUpperCase(Locale.ROOT)),
                values.apply(Setting.BYTEA_OUTPUT).equals("escape"),
                Integer.parseInt(values.apply(Setting.EXTRA_FLOAT_DIGITS)),
                values.apply(Setting.LC_MONETARY).toLowerCase(Locale.ROOT).startsWith("en_us")
                        ? '$'
                        : ' ');
    }

    private static long logMinDuration(String value) {
        return (long) Amount.LOG_DURATION.parse(Setting.LOG_MIN_DURATION, value);
    }

    private static List<String> schemas(String searchPath, String user) {
        return SCHEMA.matcher(searchPath)
                .results()
                .map(match ->
                        match.group(1) != null
                                ? match.group(1).replace("\"\"", "\"")
                                : match.group(2).toLowerCase(Locale.ROOT))
                .map(name -> name.equals("$user") ? user : name)
                .toList();
    }
}
