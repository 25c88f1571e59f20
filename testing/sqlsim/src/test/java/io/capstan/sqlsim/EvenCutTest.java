package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.ClusterJobs;
import io.capstan.core.locality.Locality;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cut leaves two nodes on each side. Nodes 1 and 2 have the majority of the system group.
@Tag("slow")
class EvenCutTest extends SimulatedSqlCases {
    private static final String IS_TENTATIVE = "select capstan_is_tentative()::int";

    @Override
    int places() {
        return 4;
    }

    /// Each test chooses the localities first.
    @Override
    void startWorld() {}

    private List<SqlConnection> start(String tableOptions) {
        super.startWorld();
        world.startNode(4, "n4");
        pass(10);
        List<SqlConnection> halves = List.of(connect(1), connect(3));
        halves.forEach(half -> half.process().keepSide());
        run(
                halves.getFirst(),
                "create table t (id int primary key, n int)" + tableOptions,
                "insert into t select generate_series(1, 100), 0");
        return halves;
    }

    private void administer(SqlConnection admin, Runnable request) {
        var _ =
                on(
                        admin.process(),
                        () -> {
                            request.run();
                            return true;
                        });
    }

    private void writeInBothHalves(List<SqlConnection> halves, long firstIsTentative) {
        run(halves.getFirst(), "alter database capstan set capstan.on_partition = 'continue'");
        pass(90);
        for (int one : List.of(1, 2))
            for (int other : List.of(3, 4)) {
                world.network().cut(one, other, FaultKind.PARTITION);
                world.network().cut(other, one, FaultKind.PARTITION);
            }
        pass(15);

        for (SqlConnection half : halves) run(half, "update t set n = n + 1");
        assertThat(run(halves.getFirst(), IS_TENTATIVE)).containsExactly(firstIsTentative);
        assertThat(run(halves.getLast(), IS_TENTATIVE)).containsExactly(1L);
        world.network().heal();
        pass(15);
        assertThat(run(halves.getFirst(), "select sum(n) from t")).containsExactly(200L);
    }

    @Test
    void aSideContinuesIfOnlyItsDatabaseLacksAMajority() {
        List<SqlConnection> halves = start("");
        SqlConnection admin = halves.getFirst();
        administer(
                admin,
                () -> admin.process().client().alterTable("sql.capstan", Map.of("replicas", "4")));
        pass(30);

        writeInBothHalves(halves, 1);
    }

    @Test
    void ofTwoRegionsOneGetsTheMajorityOfEveryShard() {
        world.setLocalities(place -> new Locality(place <= 2 ? "eu" : "us", ""));
        List<SqlConnection> halves = start(" with (shards = 8)");
        SqlConnection admin = halves.getFirst();
        administer(
                admin,
                () -> new ClusterJobs(admin.process().client()).set(Map.of("balancing", "on")));

        writeInBothHalves(halves, 0);
    }
}
