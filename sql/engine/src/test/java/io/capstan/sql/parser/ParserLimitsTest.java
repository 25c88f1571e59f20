package io.capstan.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Exprs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No text can exhaust the stack or the heap.
class ParserLimitsTest {
    @Test
    void tenThousandLevelsOfAnyShapeAreTooComplex() {
        for (NestedStatement shape : NestedStatement.ALL) {
            assertThat(failure(shape.withLevels(10_000)))
                    .as("%s", shape)
                    .isEqualTo(SqlState.STATEMENT_TOO_COMPLEX);
        }
    }

    @Test
    void fortyLevelsOfAnyShapeAreAccepted() {
        assertThat(NestedStatement.ALL).allMatch(shape -> shape.parses(40));
    }

    @Test
    void chainsInsideChainsAddUp() {
        var chains = new NestedStatement("select ", "(", "1", " + 1".repeat(100) + ")");
        assertThat(failure(chains.withLevels(100))).isEqualTo(SqlState.STATEMENT_TOO_COMPLEX);
    }

    @Test
    void siblingsDoNotAddUp() {
        String item = "1" + " + 1".repeat(200);
        assertThat(Parser.parse(("select " + item + ", " + item + ";").repeat(3))).hasSize(3);
    }

    @Test
    void aChainOfOrIsOneLevel() {
        assertThat(Exprs.children(Parser.parseExpression("a" + " or a = 1".repeat(9_999))))
                .hasSize(10_000);
    }

    @Test
    void anInListOfAMillionItemsIsRefused() {
        assertThat(failure("select 1 in (1" + ",1".repeat(999_999) + ")"))
                .isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);
    }

    @Test
    @Tag("slow")
    void manyShortListsAreRefusedToo() {
        String row = "(''" + ",''".repeat(99) + "),";
        assertThat(failure("values " + row.repeat(Parser.MAX_TOKENS / 200)))
                .isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);
    }

    @Test
    void commentsNestWithoutLimit() {
        assertThat(Parser.parse("/*".repeat(100_000) + " */".repeat(100_000))).isEmpty();
    }

    private static SqlState failure(String sql) {
        return catchThrowableOfType(SqlException.class, () -> Parser.parse(sql)).state();
    }
}
