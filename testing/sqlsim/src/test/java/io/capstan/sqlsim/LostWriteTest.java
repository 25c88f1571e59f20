package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.consistency.Trait;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LostWriteTest extends SimulatedSqlCases {
    private static final String ALL = "select id from t order by id";

    private SqlConnection writer;
    private SqlConnection elsewhere;

    @BeforeEach
    void loseAWrite() {
        SqlConnection first = connect(1);
        run(
                first,
                "create table t (id int primary key) with (replication = 'primary_backup', ack = 'async', shards = 1)");
        int primary = IntStream.rangeClosed(1, 3).filter(this::isPrimary).findFirst().orElseThrow();
        elsewhere = primary == 1 ? connect(2) : first;
        writer = primary == 1 ? first : connect(primary);
        run(writer, "insert into t values (1)");
        pass(1);
        assertThat(run(writer, ALL)).containsExactly(1L);

        for (int other = 1; other <= 3; other++)
            if (other != primary) world.network().cut(primary, other, FaultKind.ISOLATE_LEADER);
        run(writer, "insert into t values (2)");
        pass(5);
        world.network().heal();
        pass(5);
    }

    @Test
    void eachOpenConnectionIsToldOnce() {
        SqlConnection other = connectBeside();
        assertTold(other, ALL);
        assertThat(run(connectBeside(), ALL)).containsExactly(1L);
        assertTold(writer, "delete from t where id = 2");
        assertThat(run(writer, "insert into t values (3)", ALL)).containsExactly(1L, 3L);
        assertThat(run(other, ALL)).containsExactly(1L, 3L);
    }

    @Test
    void theEnginesOwnReadDoesNotHideTheLoss() {
        assertTold(connectBeside(), "analyze t");
        assertTold(connectBeside(), ALL);
        assertTold(writer, ALL);
    }

    @Test
    void onlyATokenThatHasSeenTheLossGoesOnFailing() {
        String lost = carrying(writer);
        run(elsewhere, ALL);
        run(writer, carrying(elsewhere));
        assertTold(writer, "delete from t where id = 2");
        assertThat(run(writer, ALL)).containsExactly(1L);
        SqlConnection other = connectBeside();
        run(other, lost);
        assertTold(other, ALL);
        assertTold(other, ALL);
        assertThat(run(writer, ALL)).containsExactly(1L);
    }

    private String carrying(SqlConnection from) {
        return "set capstan.session_token = '%s'"
                .formatted(
                        on(from.process(), () -> from.execute("show capstan.session_token"))
                                .rows()
                                .getFirst()
                                .getFirst());
    }

    private void assertTold(SqlConnection connection, String sql) {
        assertThatThrownBy(() -> run(connection, sql)).hasMessageContaining("CAP-1205");
    }

    private SqlConnection connectBeside() {
        return on(
                writer.process(),
                () ->
                        new SqlConnection(writer.process(), "capstan", 9, true, _ -> {})
                                .offeringOnLoop());
    }

    private boolean isPrimary(int place) {
        return world.node(place).status().orElseThrow().replicas().stream()
                .filter(replica ->
                        replica.policy().filter(its -> its.has(Trait.EPOCHS)).isPresent())
                .anyMatch(replica -> replica.status().isLeader());
    }
}
