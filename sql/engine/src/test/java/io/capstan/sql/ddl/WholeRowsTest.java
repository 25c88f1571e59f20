package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.format.Feature;
import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole rows in definitions, where a change of columns cannot be followed.
class WholeRowsTest {
    private final TestDatabase database = new TestDatabase();

    @BeforeEach
    void createTable() {
        database.execute(
                """
                create table t (id int primary key, a text);
                create function h(t) returns text immutable language sql as 'select $1::text'
                """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create index uses_row on t (h(t))",
                "create index uses_row on t (a) where h(t) <> ''",
                "alter table t add constraint uses_row check (h(t) <> '')",
                "create policy uses_row on t using (h(row(id, a)) <> '')"
            })
    void aNewColumnIsRefusedIfItWouldBreakAnEarlierDefinition(String definition) {
        database.store().setClusterVersion(Feature.WHOLE_ROWS.since() - 1);
        database.execute(definition);
        database.store().setClusterVersion(Feature.WHOLE_ROWS.since());

        assertThatThrownBy(() -> database.execute("alter table t add z int"))
                .hasMessageContainingAll("would break", "uses_row");
        assertThat(database.rows("insert into t values (1, 'a') returning id"))
                .containsExactly("1");
    }

    @Test
    void aChildKeepsTheColumnsOfTheParentWhoseCheckItInherits() {
        database.execute(
                "alter table t add check (t is not null); create table child () inherits (t)");
        assertThat(database.outcome("alter table child add z int")).isEqualTo("0A000");
        database.execute("alter table t add z int");
    }
}
