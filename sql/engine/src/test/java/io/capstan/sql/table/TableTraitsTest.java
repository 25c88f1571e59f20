package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.format.Feature;
import io.capstan.sql.session.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TableTraitsTest {
    private final TestDatabase database = new TestDatabase();

    @Test
    void definitionsThatOlderNodesCannotReadWaitForTheClusterVersion() {
        database.store().setClusterVersion(Feature.TABLE_TRAITS.since() - 1);
        database.execute(
                "CREATE TABLE plain (id int PRIMARY KEY, up int REFERENCES plain CHECK (up > 0))");

        for (String sql :
                List.of(
                        "CREATE TABLE t (a int) PARTITION BY LIST (a)",
                        "CREATE TABLE t () INHERITS (plain)",
                        "CREATE TABLE t (a int UNIQUE DEFERRABLE)",
                        "CREATE TABLE t (a tid)",
                        "CREATE TABLE t (a inet[])",
                        "CREATE VIEW v AS SELECT int4range(1, 2) AS a",
                        "CREATE INDEX ON plain (id) INCLUDE (up)"))
            assertThat(database.error(sql)).as(sql).hasMessageContaining("cluster version");
    }

    @Test
    void temporaryTablesAndCopiedDefinitionsNeedNoNewVersion() {
        database.store().setClusterVersion(Feature.TABLE_TRAITS.since() - 1);

        database.execute("CREATE TEMP TABLE t (a int PRIMARY KEY CHECK (a > 0))");

        assertThat(database.outcome("CREATE TABLE u (LIKE t INCLUDING ALL)"))
                .isEqualTo("CREATE TABLE");
    }
}
