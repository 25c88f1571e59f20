package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.Feed;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sqlsim.process.SqlProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica returns with an increment whose second copy the others have archived.
@Tag("slow")
class SeparatedCounterTest extends SimulatedSqlCases {
    private static final Bytes KEY = Bytes.utf8("views");

    private void increment(SqlProcess process, Table table, int from, int until) {
        on(
                process,
                () -> {
                    for (int id = from; id < until; id++)
                        table.withReplicas(ReplicaCount.ONE)
                                .crdts()
                                .update(KEY, CrdtUpdate.increment(1).withId("i" + id));
                    return true;
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum", "multi_primary"})
    void aFeedShowsNeitherTheArchiveNorTheSecondCopy(String replication) {
        SqlProcess third = startProcess(3);
        Table alone =
                on(
                        third,
                        () -> {
                            third.client()
                                    .createTable(
                                            "t",
                                            Map.of(
                                                    "replication",
                                                    replication,
                                                    "conflict",
                                                    "crdt",
                                                    "shards",
                                                    "2",
                                                    "version_age",
                                                    "20s"));
                            return third.client().table("t");
                        });
        pass(2);
        for (int place = 1; place <= 2; place++)
            world.node(place).crash(FaultKind.CRASH, 0, 2 * SECOND_NANOS);
        increment(third, alone, 0, 1);
        world.node(3).crash(FaultKind.CRASH, 0, 60 * SECOND_NANOS);
        pass(8);
        SqlProcess first = startProcess(1);
        Table table = on(first, () -> first.client().table("t"));
        increment(first, table, 0, 400);
        pass(40);
        increment(first, table, 400, 401);
        // Long enough for the archive to be removed, if the row did not need it.
        pass(150);

        List<String> values = new ArrayList<>();
        on(
                first,
                () -> {
                    try (Feed feed =
                            first.client().watch("t", FeedOptions.DEFAULT.withFirstScan())) {
                        for (int i = 0; i < 3; i++)
                            feed.next(Duration.ofSeconds(1))
                                    .changes()
                                    .forEach(change ->
                                            values.add(change.row().orElseThrow().value().utf8()));
                    }
                    return true;
                });
        assertThat(values).containsOnly("401");
    }
}
