package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.parser.StatementShape;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A session has repeated [#BY_KEY], and others connect to its node.
class StatementTemplatesTest {
    private static final String BY_KEY = "select v from t where id = ";

    private final TestDatabase database = new TestDatabase();
    private final StatementTemplates templates = new StatementTemplates(Supplier::get);
    private Statement shared;

    @BeforeEach
    void repeatAStatement() {
        database.execute(
                "create table t (id int primary key, v int); insert into t values (1, 10), (2, 20)");
        database.execute(BY_KEY + 1);
        for (int i = 0; i < 2; i++) prepare(database.session(), BY_KEY + 1);
        shared = prepare(database.session(), BY_KEY + 1).syntax();
    }

    @Test
    void aNewSessionParsesNothing() {
        PlannedStatement first = prepare(connect(), BY_KEY + 2);
        assertThat(first.syntax()).isSameAs(shared);
        assertThat(first.bind(new Object[0]).next()).containsExactly(20L);
    }

    @Test
    void aStatementRepeatsEvenIfEachSessionSendsItOnce() {
        String delete = "delete from t where id = ";
        for (int id = 0; id < 2; id++) prepare(connect(), delete + id);
        assertThat(prepare(connect(), delete + 2).syntax())
                .isSameAs(prepare(connect(), delete + 3).syntax());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create temporary table t (id bigint primary key, v int)",
                "set search_path = other, public",
                "alter table t add w int"
            })
    void aSessionWithOtherNamesPlansItsOwnText(String change) {
        SqlSession session = connect();
        var _ = session.parse(change).getFirst().prepareOnce().bind(new Object[0]).next();
        session.sync();
        assertThat(prepare(session, BY_KEY + 2).syntax()).isNotEqualTo(shared);
    }

    /// PostgreSQL 15 gives the same answer.
    @Test
    void aSharedPlanReadsATimeWithTheSettingsOfItsParse() {
        database.execute("alter table t add at timestamptz");
        String text = "update t set at = '01-02-2020 03:04' where id = 1 returning at";
        for (int i = 0; i < 3; i++) database.execute(parse(text));
        PreparedStatement update = parse(text);
        database.execute("set timezone = 'America/Lima'; set datestyle = 'ISO, DMY'");
        assertThat(database.execute(update).lines()).containsExactly("2020-01-01 22:04:00-05");
    }

    @Test
    void aParseInfersItsTypesFromTheNewestTable() {
        String text = BY_KEY + "$1";
        database.prepare(text);
        for (int i = 0; i < 4; i++) parse(text);
        database.execute("alter table t alter id type bigint");
        assertThat(parse(text).parameterTypes()).containsExactly(SqlType.INT8);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2000})
    void theNodeForgetsTheTemplateThatWasUsedLongestAgo(int digits) {
        var template =
                new StatementTemplate(
                        Objects.requireNonNull(StatementShape.of(BY_KEY + "1".repeat(digits))),
                        new BitSet(),
                        null);
        long room =
                Math.min(
                        StatementTemplates.MAX_TEMPLATES,
                        StatementTemplates.MAX_BYTES / template.sizeBytes());
        for (long version = 0; version <= room; version++) {
            templates.put(key(version), template);
            assertThat(templates.find(key(0))).isPresent();
        }
        assertThat(templates.find(key(1))).isEmpty();
        assertThat(templates.find(key(2))).isPresent();
    }

    private static StatementTemplates.Key key(long version) {
        return new StatementTemplates.Key(
                new SharedPlans.Key("", null), "d", version, "u", List.of());
    }

    private SqlSession connect() {
        return database.engine()
                .open(new OpenSessionRequest("capstan", "capstan", Map.of(), 7), new TestClient());
    }

    private PreparedStatement parse(String text) {
        PreparedStatement onLoop = database.session().prepareShortUnnamed(text, List.of());
        return onLoop != null ? onLoop : database.prepare(text);
    }

    private static PlannedStatement prepare(SqlSession session, String text) {
        return (PlannedStatement) Objects.requireNonNull(session.prepareShortUnnamed(text, null));
    }
}
