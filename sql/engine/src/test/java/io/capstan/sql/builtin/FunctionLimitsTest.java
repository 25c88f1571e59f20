package io.capstan.sql.builtin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.TypeNames;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonArray;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// No argument makes a function exhaust the heap or the stack, or outlast the statement's deadline.
final class FunctionLimitsTest {
    /// A session whose deadline passes after a number of checks.
    private static final class ExpiringContext implements FunctionContext {
        private int checksLeft = 2000;

        @Override
        public void checkInterrupt() {
            if (--checksLeft < 0) throw new SqlException(SqlState.QUERY_CANCELED, "deadline");
        }

        @Override
        public ZoneId timeZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public long transactionUnixMicros() {
            return 0;
        }

        @Override
        public long statementUnixMicros() {
            return 0;
        }

        @Override
        public long clockUnixMicros() {
            return 0;
        }

        @Override
        public long randomLong() {
            return 0;
        }

        @Override
        public String objectName(TypeKind kind, long oid) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long objectId(TypeKind kind, String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> T service(Class<T> type) {
            throw new UnsupportedOperationException();
        }
    }

    private static final String LONG_TEXT = "a".repeat(200_000);

    @ParameterizedTest
    @CsvSource({"~~, %", "~, ''", "strpos, ''"})
    void aSlowSearchStopsAtTheDeadline(String function, String prefix) {
        assertFails("57014", () -> call(function, LONG_TEXT, prefix + "a".repeat(5000) + "b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"(a+)+b", "(a|aa)*b", "(a*)*b"})
    void nestedRepetitionsTakeLinearTime(String pattern) {
        assertThat(call("~", "a".repeat(20_000), pattern)).isEqualTo(false);
    }

    @Test
    void aRegularExpressionThatExpandsOrNestsTooFarIsRefused() {
        assertFails("2201B", () -> call("~", "a", "(?:(?:(?:){255}){255}){255}"));
        assertFails("2201B", () -> call("~", "a", "(".repeat(9000) + ")".repeat(9000)));
    }

    @Test
    void aChainOfCallsOnALargeValueStopsAtTheDeadline() {
        var context = new ExpiringContext();
        ResolvedCall trim = BuiltIns.CATALOG.function("btrim", List.of(SqlType.TEXT));

        assertFails(
                "57014",
                () ->
                        Stream.<Object>iterate(
                                        LONG_TEXT,
                                        text -> requireNonNull(trim.invoke(context, text)))
                                .limit(4000)
                                .toList());
    }

    @Test
    @Tag("slow")
    void aHugeTextIsRefusedBeforeItIsBuilt() {
        assertFails("54000", () -> call("repeat", LONG_TEXT, 2_000_000_000L));
        assertFails("54000", () -> call("lpad", "a", 2_000_000_000L));
        assertFails("54000", () -> call("format", "%999999999s", "a"));
        assertFails("54000", () -> call("replace", LONG_TEXT, "a", LONG_TEXT));
        assertFails("54000", () -> call("normalize", "\ufdfa".repeat(16_000_000), "NFKD"));
        assertFails("54000", () -> call("normalize", "\u0301\u0316".repeat(500_000), "NFC"));
    }

    @Test
    void aSharedPartCountsEachTimeItOccurs() {
        assertFails("54000", () -> ArrayValue.of(Collections.nCopies(1000, LONG_TEXT)));
        assertFails(
                "54000", () -> new JsonArray(Collections.nCopies(1000, new Json.Text(LONG_TEXT))));
    }

    @ParameterizedTest
    @CsvSource({
        "jsonb, [, 54001",
        "int4[], {, 54000",
        "numeric, 9, 22003",
        "date, 1, 22007",
        "interval, 1, 22007"
    })
    void anEndlessLiteralIsRefused(String type, String character, String state) {
        assertFails(
                state,
                () ->
                        TextFormat.parse(
                                TypeNames.parse(type), character.repeat(200_000), TypeContext.UTC));
    }

    private static Object call(String name, Object... arguments) {
        List<SqlType> types =
                Arrays.stream(arguments)
                        .map(value -> value instanceof Long ? SqlType.INT4 : SqlType.TEXT)
                        .toList();
        return requireNonNull(
                BuiltIns.CATALOG.function(name, types).invoke(new ExpiringContext(), arguments));
    }

    private static void assertFails(String state, Supplier<Object> action) {
        assertThatThrownBy(action::get)
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error -> assertThat(error.state().code()).isEqualTo(state));
    }
}
