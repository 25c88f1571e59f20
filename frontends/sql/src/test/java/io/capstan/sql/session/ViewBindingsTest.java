package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.format.Feature;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.ViewBindings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ViewBindingsTest {
    @Test
    void theStoredFormStays() {
        List<String> words =
                new ViewBindings(List.of("public"), List.of(16400)).words(SqlCatalog.INITIAL);
        assertThat(ObjectProperty.VIEW_BINDINGS.entry(2, 1, words))
                .isEqualTo(new ObjectComment(2, 1, 0x40000037, "11\n2200\n16400"));
    }

    @Test
    void aViewWithoutThemDoesNotDependOnItsReader() {
        var database = new TestDatabase();
        database.store().setClusterVersion(Feature.VIEW_BINDINGS.since() - 1);
        database.execute(
                """
                create schema app; create schema mine;
                create table t as select 'Gift'::varchar kind, '1'::json j;
                create function mine.upper(varchar) returns text return 'earlier';
                create function app.same(json, json) returns bool return true;
                create operator app.= (leftarg = json, rightarg = json, function = app.same);
                set search_path = public, app;
                create view plain as select lower(kind), upper(kind), kind || 1 label from t;
                create view implicit as select j is distinct from j differs, upper(kind) from t;
                create function lower(varchar) returns text return 'later';
                create function mine.glue(varchar, int) returns text return 'later';
                create operator mine.|| (leftarg = varchar, rightarg = int, function = mine.glue);
                set search_path = mine, public
                """);
        assertThat(database.rows("table plain")).containsExactly("gift|GIFT|Gift1");
        assertThat(database.rows("table implicit")).containsExactly("f|GIFT");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table t add check (f(n))",
                "create index on t (f(n))",
                "create policy p on t using (f(n))",
                "create domain d as int check (f(value))",
                "create function g() returns bool return f(1)"
            })
    void anOverloadThatWouldChangeAStoredExpressionIsRefused(String definition) {
        var database = new TestDatabase();
        database.execute(
                "create table t (n int); create function f(anyelement) returns bool immutable language sql as 'select true'");
        database.execute(definition);
        database.execute("create function f(date) returns bool return false");
        assertThat(database.outcome("create function f(int) returns bool immutable return false"))
                .isEqualTo("0A000");
    }
}
