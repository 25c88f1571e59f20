package io.capstan.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.format.Feature;
import io.capstan.sql.session.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a comparison with PostgreSQL cannot show of `xml`, `hstore` and `ltree`.
final class LaterTypesTest {
    private final TestDatabase db = new TestDatabase();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create extension hstore",
                "create extension ltree",
                "create table t (a xml[])",
                "create domain d as pg_lsn",
                "create table t (h bigint default hashtextextended('a', 0))",
                "create view v as select hashtextextended('a', 0)",
                "create domain d as text check (hashtextextended(value, 0) <> 0)",
                "create function f(xml) returns int return 1",
                "create table t (a text check (a::xml is document))"
            })
    void theyAreStoredOnlyOnceEveryNodeCanReadThem(String definition) {
        db.store().setClusterVersion(Feature.LATER_TYPES.since() - 1);
        assertThat(db.outcome(definition)).isEqualTo("0A000");
        db.store().setClusterVersion(Feature.LATER_TYPES.since());
        assertThat(db.outcome(definition)).startsWith("CREATE");
    }

    @Test
    void theRowTypeOfATableKeepsTheNameXml() {
        db.store().setClusterVersion(14);
        db.execute("create table xml (n int, body xml); insert into xml values (1, '<a/>')");
        db.execute("create function every_row() returns setof xml language sql as 'table xml'");
        db.execute(
                "create view v as select (n, body)::xml as whole, '<b/>'::pg_catalog.xml from every_row()");
        assertThat(db.connect().rows("table v")).containsExactly("(1,<a/>)|<b/>");
        assertThat(
                        db.rows(
                                "select pg_typeof(x) = 'xml'::regtype, pg_typeof(array[x]) = to_regtype('xml[]'), pg_typeof(body) = 'pg_catalog.xml'::regtype from xml x"))
                .containsExactly("t|t|t");
        db.execute("set search_path = pg_catalog, public");
        assertThat(db.rows("select ('(1,)'::xml).n")).containsExactly("1");
    }

    @Test
    void aUsersTypeKeepsTheNameXml() {
        db.store().setClusterVersion(14);
        db.execute(
                "create domain xml as text; create table t (a xml default '<'::xml); insert into t default values");
        db.execute("create view v as select a from t where a = '<'::xml");
        assertThat(db.connect().rows("table v")).containsExactly("<");
        assertThat(db.outcome("select '<'::pg_catalog.xml")).isEqualTo("2200N");
        assertThat(db.outcome("alter domain xml set not null; drop domain xml cascade"))
                .isEqualTo("DROP DOMAIN");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<!DOCTYPE a SYSTEM \"FILE\"><a/>",
                "<!DOCTYPE a [<!ENTITY e SYSTEM \"FILE\">]><a>&e;</a>",
                "<!DOCTYPE a [<!ENTITY % e SYSTEM \"FILE\"> %e;]><a/>"
            })
    void anExternalEntityIsNotRead(String template, @TempDir Path folder) throws IOException {
        Path malformed = Files.writeString(folder.resolve("entity"), "<<");
        String document = template.replace("FILE", malformed.toUri().toString());
        assertThat(db.rows("select '" + document + "'::xml")).containsExactly(document);
    }

    @Test
    void entitiesCannotMultiplyWithoutLimit() {
        var entities = new StringBuilder("<!ENTITY e0 \"x\">");
        for (int i = 1; i <= 9; i++)
            entities.append("<!ENTITY e" + i + " \"" + ("&e" + (i - 1) + ";").repeat(10) + "\">");
        assertThat(db.outcome("select '<!DOCTYPE a [" + entities + "]><a>&e9;</a>'::xml"))
                .isEqualTo("2200N");
    }

    @Test
    void aLabelMayBeLongAndHaveHyphens() {
        db.execute(
                "create extension ltree; create table t (p ltree primary key); insert into t values ('a-b'), ('a.c-d'), ('a')");
        assertThat(db.rows("select p, p <@ 'a', p ~ '*.c-*', p @ 'a-b' from t order by p"))
                .containsExactly("a|t|f|f", "a.c-d|t|t|f", "a-b|f|f|t");
        assertThat(db.rows("select nlevel(repeat('a', 1000)::ltree)")).containsExactly("1");
    }

    @Test
    void aPatternWithManyStarsNeedsNoBacktracking() {
        db.execute("create extension ltree");
        assertThat(
                        db.rows(
                                "select (repeat('a.', 200) || 'a')::ltree ~ (repeat('*.a.', 60) || 'b')::lquery"))
                .containsExactly("f");
        assertThat(db.outcome("select (repeat('(', 9000) || 'a')::ltxtquery")).isEqualTo("54001");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "path <@ 'n7'",
                "path @> 'n7.m7.x'",
                "path ~ '*.m7'",
                "'n7.*'::lquery ~ path",
                "path @ 'm7'",
                "tags ? 'k7'",
                "tags @> 'k7=>v'",
                "tags ?| '{k7,x}'"
            })
    void anIndexFindsOnlyTheRowsThatMatch(String condition) {
        fill(db, 20);
        db.execute(
                "create index on t using gist (path); create index on t using gin (tags); set enable_seqscan = off");
        assertThat(db.rows("explain analyze select * from t where " + condition))
                .anyMatch(line -> line.contains("Index Cond"))
                .noneMatch(line -> line.contains("Rows Removed"));
    }

    @Test
    void theirValuesSurviveASortOnDisk() {
        var spilling = new TestDatabase(new FilesInMemory());
        fill(spilling, 1500);
        String query = "select *, array[path], '<a/>'::xml from t order by tags, path";
        List<String> inMemory = spilling.rows(query);
        spilling.execute("set capstan.statement_memory = '300kB'");
        assertThat(spilling.rows(query)).isEqualTo(inMemory);
    }

    private static void fill(TestDatabase database, int rows) {
        database.execute("create extension ltree; create extension hstore");
        database.execute(
                "create table t as select text2ltree('n' || n || '.m' || n) path, hstore('k' || n, 'v') tags from generate_series(1, "
                        + rows
                        + ") n");
    }
}
