package io.capstan.sql.builtin;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.Test;

/// JSON paths and back references end with an error instead of exhausting the stack.
final class ValueBoundsTest {
    private final TestDatabase database = new TestDatabase();

    @Test
    void aPathOfTooManyPartsIsRefused() {
        for (String text :
                List.of(
                        "'$' || repeat('.a', 251)",
                        "repeat('(', 9999) || '$'",
                        "repeat('-', 9999) || '$'",
                        "repeat('$[', 9999)",
                        "'1' || repeat('+1', 9999)"))
            assertThat(database.outcome("SELECT (" + text + ")::jsonpath"))
                    .as(text)
                    .isEqualTo("54001");
    }

    @Test
    void theDeepestPathRunsOnTheDeepestDocument() {
        assertThat(
                        database.rows(
                                "SELECT (repeat('[', 200) || '1' || repeat(']', 200))::jsonb @? ('$.**{200}' || repeat('?(exists(@', 124) || repeat('))', 124))::jsonpath::text::jsonpath"))
                .containsExactly("t");
    }

    @Test
    void aRepeatedBackReferenceNeedsNoStack() {
        assertThat(database.rows("SELECT repeat('a', 20000) ~ '^(a)\\1*$'")).containsExactly("t");
    }
}
