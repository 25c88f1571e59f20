package io.capstan.sql.parser;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whatever the parser accepts, the rest of the engine can walk without running out of stack.
class DeepStatementTest {
    @Test
    @Tag("slow")
    void theDeepestStatementOfEveryShapeFitsInTheStack() {
        var database = new TestDatabase();
        for (NestedStatement shape : NestedStatement.ALL) {
            assertThatCode(() -> database.outcome(shape.atTheLimit()))
                    .as("%s", shape)
                    .doesNotThrowAnyException();
        }
    }
}
