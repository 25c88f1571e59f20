package io.capstan.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SqlShapeTest {
    @Test
    void noKindOfConstantOrCommentIsLeft() {
        assertThat(
                        SqlShape.ofStatement(
                                "/* x */ SELECT 'x', E'\\'x', $q$x$q$, U&'x', X'ff', -1.5e3, true, $1 -- x\nFROM \"T\" ORDER BY 7"))
                .isEqualTo("SELECT ?, ?, ?, ?, ?, -?, ?, $1 FROM \"T\" ORDER BY ?");
    }

    @Test
    void aTextThatEndsWithinAStringOrCommentEndsBeforeIt() {
        for (String rest : List.of("'secr", "$$secr", "/* secr", "E'a\\' secr"))
            assertThat(SqlShape.ofStatement("SELECT a, " + rest)).isEqualTo("SELECT a, …");
    }

    @Test
    void otherStatementsShowOnlyTheirStart() {
        assertThat(SqlShape.ofStatement("SET application_name = secret"))
                .isEqualTo("SET application_name = …");
        assertThat(SqlShape.ofStatement("DO $$ secret $$")).isEqualTo("DO ?");
    }

    @Test
    void aStatementAboutATableKeepsItsName() {
        for (String start :
                List.of(
                        "COPY \"public\".\"or ders\"",
                        "ALTER TABLE ONLY public.orders",
                        "CREATE UNIQUE INDEX CONCURRENTLY i ON shop.größen",
                        "create index on t",
                        "VACUUM (full, analyze) t",
                        "CREATE UNLOGGED TABLE IF NOT EXISTS t",
                        "REFRESH MATERIALIZED VIEW totals"))
            assertThat(SqlShape.ofStatement(start + " WITH (token = secret)"))
                    .isEqualTo(start + " …");
        assertThat(SqlShape.ofStatement("TRUNCATE TABLE a.b")).isEqualTo("TRUNCATE TABLE a.b");
    }
}
