package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.consistency.Trait;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LostWriteTest extends SimulatedSqlCases {
    private static final String ALL = "select id from t order by id";

    @Test
    void oneStatementIsToldOfALostWriteAndLaterOnesGoOn() {
        SqlConnection first = connect(1);
        run(
                first,
                "create table t (id int primary key) with (replication = 'primary_backup', ack = 'async', shards = 1)");
        int primary = IntStream.rangeClosed(1, 3).filter(this::isPrimary).findFirst().orElseThrow();
        SqlConnection writer = primary == 1 ? first : connect(primary);
        run(writer, "insert into t values (1)");
        pass(1);
        assertThat(run(writer, ALL)).containsExactly(1L);

        for (int other = 1; other <= 3; other++)
            if (other != primary) world.network().cut(primary, other, FaultKind.ISOLATE_LEADER);
        run(writer, "insert into t values (2)");
        pass(5);
        world.network().heal();
        pass(5);

        assertThatThrownBy(() -> run(writer, ALL)).hasMessageContaining("CAP-1205");
        assertThat(run(writer, "insert into t values (3)", ALL)).containsExactly(1L, 3L);
    }

    private boolean isPrimary(int place) {
        return world.node(place).status().orElseThrow().replicas().stream()
                .filter(replica ->
                        replica.policy().filter(its -> its.has(Trait.EPOCHS)).isPresent())
                .anyMatch(replica -> replica.status().isLeader());
    }
}
