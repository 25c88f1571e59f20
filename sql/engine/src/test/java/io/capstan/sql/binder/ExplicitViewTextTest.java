package io.capstan.sql.binder;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A view keeps its meaning when its tables grow, and so does the text that the catalog shows.
final class ExplicitViewTextTest {
    private final TestDatabase database = new TestDatabase();

    @BeforeEach
    void createTables() {
        database.execute(
                "create table pets (id int, name text); insert into pets values (1, 'rex')");
        database.execute(
                "create table vets (id int, town text); insert into vets values (1, 'ely')");
    }

    @Test
    void aStarIsWrittenAsItsColumns() {
        database.execute("create view v as SELECT * FROM pets WHERE id > 0");

        assertThat(database.rows("select pg_get_viewdef('v')"))
                .containsExactly(
                        " SELECT pets.id,\n    pets.name\n   FROM pets\n  WHERE (pets.id > 0);");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "as table pets",
                "(a, \"B b\") as select*from pets natural left outer join vets",
                "as select p.*, town from pets p, vets where exists (select from vets where name = 'rex')",
                "as select (p).*, row(p.*)::text as whole from pets p",
                "as select (x).* from (select p as x from pets p) s",
                "as with w as (table pets) select * from w natural full join vets union select *, '🐕' from pets",
                "as select * from (select name from pets) p natural join vets",
            })
    void aViewMadeFromTheTextEqualsTheOriginal(String definition) {
        database.execute("create view v " + definition);
        List<String> before = database.rows("select to_json(v) from v");
        database.execute("alter table pets add town text; alter table vets add name text");

        database.execute(
                "create view copy as " + database.rows("select pg_get_viewdef('v')").getFirst());

        assertThat(database.rows("select to_json(v) from v")).isNotEmpty().isEqualTo(before);
        assertThat(database.rows("select to_json(c) from copy c")).isEqualTo(before);
    }

    @Test
    void aTableOutsideTheSearchPathGetsItsSchema() {
        database.execute("create view v as select 1 from pets; set search_path = ''");

        assertThat(database.rows("select pg_get_viewdef('public.v')"))
                .containsExactly(" SELECT 1 AS \"?column?\"\n   FROM public.pets;");
    }

    @Test
    void aViewThatWiderRowsWouldBreakKeepsItsRows() {
        database.execute("create view v as select to_json(p) from pets p group by id, name");

        database.execute(
                "alter table pets add town text; alter table pets drop town; alter table pets add age int");

        assertThat(database.rows("table v")).containsExactly("{\"id\":1,\"name\":\"rex\"}");
    }
}
