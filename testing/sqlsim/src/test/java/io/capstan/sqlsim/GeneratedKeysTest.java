package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sqlsim.process.SqlConnection;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A sequence whose counter is logged ahead of its values.
@Tag("slow")
class GeneratedKeysTest extends SimulatedSqlCases {
    private static final String INSERT = "insert into t default values returning id";

    private SqlConnection one;
    private SqlConnection other;

    @BeforeEach
    void drawInTurnOnTwoNodes() {
        one = connect(1);
        other = connect(2);
        run(one, "create table t (id serial primary key, name text unique)");
        for (long id = 1; id <= 135; id++)
            assertThat(run(id % 2 == 0 ? one : other, INSERT)).containsExactly(id);
    }

    @Test
    void duplicatesAndBlocksLeaveOnlyTheGapsOfPostgres() {
        assertThat(run(one, "select last_value from t_id_seq")).containsExactly(135L);
        assertThat(run(one, "select last_value from pg_sequences")).containsExactly(135L);
        run(one, "insert into t (name) values ('a')");
        assertThatThrownBy(() -> run(one, "insert into t (name) values ('a')"))
                .hasMessageContaining("t_name_key");
        assertThat(run(one, "select lastval()")).containsExactly(137L);
        assertThat(run(one, "insert into t (name) values ('b'), ('c') returning id"))
                .containsExactly(138L, 139L);
        assertThat(run(other, INSERT)).containsExactly(140L);
    }

    @Test
    void setvalHoldsAtOnceOnAllNodes() {
        run(one, "select setval('t_id_seq', 140)");
        assertThat(run(other, INSERT)).containsExactly(141L);
    }

    @Test
    void anInsertThatWaitsForItsTableFollowsTheHoldersSetval() {
        assertThat(answerAfterSetval(INSERT, 135)).isEqualTo("[[136]]");
        assertThat(run(one, INSERT)).containsExactly(137L);
        assertThat(answerAfterSetval("insert into t (name) values ('a'), ('b') returning id", 500))
                .isEqualTo("[[501], [502]]");
    }

    private String answerAfterSetval(String insert, int value) {
        run(one, "begin", "lock t in exclusive mode");
        var waiting = new SentStatement(other, insert);
        pass(1);
        run(one, "select setval('t_id_seq', " + value + ")", "commit");
        world.runUntil(waiting::isAnswered, 10 * SECOND_NANOS);
        return waiting.answer();
    }

    @Test
    void anAlteredSequenceGoesOnFromItsLastValue() {
        assertThat(run(one, "alter sequence t_id_seq increment 2", INSERT)).containsExactly(137L);
        assertThat(run(one, "alter sequence t_id_seq maxvalue 140", INSERT)).containsExactly(139L);
        assertThatThrownBy(() -> run(one, INSERT)).hasMessageContaining("reached maximum value");
    }
}
