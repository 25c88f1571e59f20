package io.capstan.sql.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.format.Feature;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.session.EarlierCatalog;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.SqlType;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class BindingsTest {
    @Test
    void theStoredFormStays() {
        var bindings = new Bindings(List.of(11, 2200), List.of(16400), true);
        var catalog =
                SqlCatalog.INITIAL
                        .with(new ObjectComment(2, 1, 0x40000037, "1\n2\n11\n2200\n16400"))
                        .with(new ObjectComment(3, 1, 0x40000038, "0\n2\n11\n2200\n16400"));
        var domain =
                new DomainDefinition(
                        1,
                        2,
                        3,
                        "d",
                        SqlType.INT4,
                        false,
                        new StoredExpression("1", List.of(), bindings),
                        List.of());
        var out = new WireWriter();
        domain.write(out);

        assertThat(ObjectProperty.BINDINGS.bindings(catalog, 1)).isEqualTo(bindings);
        assertThat(ObjectProperty.INPUT_BINDINGS.bindings(catalog, 1))
                .isEqualTo(bindings.asWritten());
        assertThat(out.take().hex())
                .isEqualTo("0203016417ffffffff0001000501020b981190800101310000");
    }

    @ParameterizedTest
    @MethodSource("io.capstan.sql.differential.EveryDefinition#withFullNames")
    void earlierDefinitionsKeepTheirMeaningAfterAnUpgrade(EveryDefinition definitions) {
        var database = new TestDatabase();
        database.store().setClusterVersion(Feature.NAME_BINDINGS.since() - 1);
        definitions.creation().forEach(database::execute);
        List<Answer> answers = answers(database);
        assertThat(answers).hasOnlyElementsOfType(Answer.Success.class);

        database.store().setClusterVersion(Feature.NAME_BINDINGS.since());
        for (String change : EveryDefinition.CHANGES) {
            database.execute(change);
            assertThat(answers(database)).as(change).isEqualTo(answers);
        }
    }

    @Test
    void textsThatTookADomainForItsBaseTypeKeepTheirMeaning() throws IOException {
        var database = new TestDatabase();
        EarlierCatalog.loadInto(database);
        for (String change :
                List.of(
                        "",
                        "alter domain login rename to handle",
                        "alter table t rename code to word")) {
            database.execute(change);
            assertThat(database.rows("select *, body('ab') from v"))
                    .containsExactly("t|t|login|t|t");
            assertThat(database.rows("begin; insert into u values ('ab') returning *"))
                    .containsExactly("ab|login|t");
            assertThat(database.outcome("insert into u values ('Ab')")).isEqualTo("23505");
            database.execute("rollback");
        }
        assertThat(database.rows("select word = 'AB', kind(word) from t"))
                .containsExactly("f|text");
    }

    @Test
    void soDoThoseFromBeforeUsersHadFunctions() {
        var database = new TestDatabase();
        database.store().setClusterVersion(6);
        database.execute(
                """
                create sequence s;
                create table t (kind varchar, tags int[] check (cardinality(tags) = 1));
                create view v as select lower(kind) from t;
                create view drawn as select nextval('s')
                """);

        database.store().setClusterVersion(Feature.NAME_BINDINGS.since());
        database.execute(
                """
                create function lower(varchar) returns text return 'later';
                create function cardinality(int[]) returns int return 2;
                insert into t values ('Gift', '{1}')
                """);

        assertThat(database.rows("table v")).containsExactly("gift");
        assertThat(database.outcome("drop sequence s")).isEqualTo("2BP01");
    }

    private static List<Answer> answers(TestDatabase database) {
        return EveryDefinition.USES.stream().map(sql -> Answer.of(database, sql)).toList();
    }

    @Test
    void twoRoutinesOfOneTextCannotCollide() {
        var database = new TestDatabase();
        database.execute(
                """
                create function f(anyelement) returns int language sql as 'select 1';
                create function g(int) returns int return 2;
                create table t (n int check (f(n) < g(n)))
                """);

        assertThat(database.outcome("alter function g rename to f")).isEqualTo("0A000");
    }

    @Test
    void aViewWithoutThemDoesNotDependOnItsReader() {
        var database = new TestDatabase();
        database.store().setClusterVersion(Feature.NAME_BINDINGS.since() - 1);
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

        database.store().setClusterVersion(Feature.NAME_BINDINGS.since());
        database.execute(
                "create operator public.= (leftarg = json, rightarg = json, function = app.same)");
        assertThat(database.rows("table implicit")).containsExactly("f|GIFT");
        assertThat(database.outcome("drop operator app.= (json, json)")).isEqualTo("2BP01");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table t add check (f(n))",
                "create index on t (f(n))",
                "create table p (n int) partition by list (f(n))",
                "create domain d as bool default f(1)",
                "create view v as select true b; alter view v alter b set default f(1)",
                "create function g(b bool default f(1)) returns bool return b",
                "create trigger g before update on t for each row when (f(new.n)) execute function suppress_redundant_updates_trigger()",
                "create policy p on t using (f(n))",
                "create domain d as int check (f(value))",
                "create function g() returns bool return f(1)"
            })
    void anOverloadThatWouldChangeAStoredExpressionIsRefusedBeforeTheUpgrade(String definition) {
        var database = new TestDatabase();
        database.store().setClusterVersion(Feature.NAME_BINDINGS.since() - 1);
        database.execute(
                "create table t (n int); create function f(anyelement) returns bool immutable language sql as 'select true'");
        database.execute(definition);
        database.execute("create function f(date) returns bool return false");
        assertThat(database.outcome("create function f(int) returns bool immutable return false"))
                .isEqualTo("0A000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"case j when j then true end", "j in (select j from t)", "j in (j, j)"})
    void aViewWithAnOperatorThatItDoesNotNameLoadsFromADump(String test) {
        var database = new TestDatabase();
        database.execute(
                """
                create table t as select '1'::json j;
                create function same(json, json) returns bool return true;
                create operator = (leftarg = json, rightarg = json, function = same)
                """);
        database.execute("create view v as select " + test + " from t; set search_path = ''");

        assertThat(database.rows(database.rows("select pg_get_viewdef('public.v')").getFirst()))
                .containsExactly("t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "pg_temp"})
    void theyNeedNoMoreRightsThanTheirDefinitions(String schema) {
        var database = new TestDatabase();
        database.execute("create role ann; create schema authorization ann; set role ann");
        String statements =
                """
                create function #.f(n int default 1) returns int return n;
                create or replace function #.f(n int default 1) returns int language sql as 'select 2';
                create table #.t (n int check (#.f(n) = 2));
                create policy p on t using (#.f() = 2) with check (true);
                create policy q on t using (true);
                alter policy p on t using (#.f() = 1);
                drop policy q on t;
                create view #.v as select #.f();
                drop function #.f cascade;
                insert into t values (1)
                """;
        database.execute(statements.replace("#", schema));

        assertThat(database.rows("select count(*) from pg_policies")).containsExactly("0");
    }
}
