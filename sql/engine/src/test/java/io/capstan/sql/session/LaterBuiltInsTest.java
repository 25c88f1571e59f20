package io.capstan.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.type.SqlType;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Users' objects with names that became built in after release 0.3. That release has run
/// `definitions.sql`: `stored.txt` has the keys and values that it wrote, and `answers.txt` its
/// answers to queries.
final class LaterBuiltInsTest {
    private final TestDatabase db = new TestDatabase();

    @Test
    void everyBuiltInThatTheReleaseLackedIsListed() {
        long functions =
                SessionFunctions.CATALOG.definitions().stream()
                        .filter(each ->
                                !each.isOperator() && !LaterBuiltIns.hasFunction(each.signature()))
                        .count();
        long relations =
                db.rows("select relname from pg_class").stream()
                        .filter(name -> !LaterBuiltIns.hasRelation(name))
                        .count();
        long types =
                SqlType.all().stream().filter(type -> !LaterBuiltIns.hasType(type.name())).count();
        assertThat(List.of(functions, relations, types))
                .as("the functions, relations and types of 0.3; add new ones to LaterBuiltIns")
                .containsExactly(1082L, 155L, 136L);
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 14, 15})
    void whatTheReleaseStoredKeepsItsMeaning(int version) throws IOException {
        db.store().setClusterVersion(version);
        for (String line : read("stored.txt").lines().toList()) {
            String[] row = line.split(" ", -1);
            db.store().put("sql.capstan", decode(row[0]), decode(row[1]), null);
        }
        assertAnswers("public, compat");
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 14})
    void aScriptForTheReleaseKeepsItsMeaning(int version) throws IOException {
        db.store().setClusterVersion(version);
        db.execute(read("definitions.sql"));
        assertAnswers("pg_catalog, information_schema, public, compat");
    }

    @Test
    void aNewFunctionNeedsAClusterVersionOfItsOwn() {
        assertThat(
                        SessionFunctions.CATALOG.definitions().stream()
                                .filter(each -> LaterBuiltIns.featureOf(each.name()).since() <= 14)
                                .count())
                .as(
                        "the functions and operators of 0.4; list a new one in LaterBuiltIns, under its release")
                .isEqualTo(1918);
        db.store().setClusterVersion(14);
        assertThat(db.outcome("create view v as select pg_stat_get_live_tuples(1)"))
                .isEqualTo("0A000");
    }

    @Test
    void itsSchemaChoosesTheBuiltInFunctionAlsoInADefinition() {
        db.store().setClusterVersion(14);
        String hash = db.rows("select hashtextextended('a', 0)").getFirst();
        db.execute("create table t (a text, h bigint default hashtextextended('a', 0))");
        String shown = "select pg_get_expr(adbin, adrelid) from pg_attrdef";
        assertThat(db.rows(shown).getFirst()).startsWith("hashtextextended(");

        db.execute("create function hashtextextended(text, bigint) returns bigint return 1");
        db.execute(
                "create view v as select h, pg_catalog.hashtextextended(a, 0) b, hashtextextended(a, 0) from t");
        assertThat(db.rows("insert into t values ('a'); table v"))
                .containsExactly(hash + "|" + hash + "|1");
        assertThat(db.rows(shown).getFirst()).startsWith("pg_catalog.hashtextextended(");
    }

    @Test
    void aDefinitionKeepsTheBuiltInsThatAUserHidesLater() {
        db.store().setClusterVersion(14);
        String query =
                "select hashtextextended('a', 0) <> 1 a, '<a/>'::xml is document b, wal_records from pg_stat_wal";
        db.execute("create view v as " + query);
        db.execute("create function f() returns v begin atomic " + query + "; end");
        db.execute("create function hashtextextended(text, bigint) returns bigint return 1");
        db.execute("create domain xml as int; create table pg_stat_wal ()");
        db.execute("create view copied as " + db.rows("select pg_get_viewdef('v')").getFirst());
        assertThat(db.rows("table v union all table copied union all select * from f()"))
                .containsExactly("t|t|0", "t|t|0", "t|t|0");
        assertThat(db.rows("select format_type(142, -1)")).containsExactly("pg_catalog.xml");
    }

    @Test
    void theSignatureOfAFunctionNamesAHiddenTypeWithItsSchema() {
        db.store().setClusterVersion(14);
        db.execute("create function f(a xml[]) returns xml return a[1]");
        String signature = "select oid::regprocedure from pg_proc where proname = 'f'";
        assertThat(db.rows(signature)).containsExactly("f(xml[])");
        db.execute("create domain xml as int");
        db.execute(db.rows("select pg_get_functiondef('f'::regproc)").getFirst());
        assertThat(db.rows(signature)).containsExactly("f(pg_catalog.xml[])");
    }

    @Test
    void aTemporarySchemaThatIsNamedLastHidesNothing() {
        db.execute("create temp table pg_stat_wal (); create temp table xml ()");
        assertThat(db.rows("table pg_stat_wal")).isEmpty();
        db.execute("set search_path = public, pg_temp");
        assertThat(db.rows("select '<a/>'::xml, 'xml'::regtype::oid from pg_stat_wal"))
                .containsExactly("<a/>|142");
    }

    private void assertAnswers(String searchPath) throws IOException {
        TestDatabase session = db.connect();
        session.execute("set search_path = " + searchPath);
        List<String> wrong = new ArrayList<>();
        for (String line : read("answers.txt").lines().toList()) {
            String[] parts = line.split(" => ", -1);
            String answer = answer(session, parts[0]);
            if (!answer.equals(parts[1])) wrong.add(line + ", not " + answer);
        }
        assertThat(wrong).isEmpty();
    }

    private static String answer(TestDatabase session, String query) {
        try {
            return session.rows("begin; " + query).toString();
        } catch (SqlException error) {
            return error.toString();
        } finally {
            session.execute("rollback");
        }
    }

    private static Bytes decode(String text) {
        return Bytes.copyOf(Base64.getDecoder().decode(text));
    }

    private static String read(String file) throws IOException {
        try (InputStream in =
                LaterBuiltInsTest.class.getResourceAsStream("later-built-ins/" + file)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
        }
    }
}
