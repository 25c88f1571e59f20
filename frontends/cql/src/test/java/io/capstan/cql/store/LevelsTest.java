package io.capstan.cql.store;

import static io.capstan.cql.store.Stores.partition;
import static io.capstan.cql.store.Stores.set;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.capstan.core.Bytes;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Locality;
import io.capstan.core.request.Command;
import io.capstan.kernel.cell.Cell;
import io.capstan.sim.fault.FaultKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LevelsTest {
    @Test
    void aRegionThatIsCutOffServesTheLocalLevelsOnly() {
        Stores stores =
                new Stores(
                        4,
                        world ->
                                world.setLocalities(
                                        place -> new Locality(place <= 2 ? "eu" : "us", "")));
        DeclaredReplicas both = DeclaredReplicas.of(new TreeMap<>(Map.of("eu", 2, "us", 2)));
        assertEquals(StoreOutcome.DONE, stores.await(stores.at(1).create("cql.k.t", both)));
        StoredTable table = new StoredTable("cql.k.t", true, List.of());
        stores.write(1, Level.EACH_QUORUM, set(table, "p", "a", 1, "both", 1));
        stores.isolate(3, 4);
        stores.write(3, Level.LOCAL_QUORUM, set(table, "p", "a", 1, "us", 2));
        assertEquals(
                List.of("p/a 1=us"), stores.read(4, Level.LOCAL_QUORUM, partition(table, "p")));
        assertEquals(List.of("p/a 1=both"), stores.read(1, Level.LOCAL_ONE, partition(table, "p")));
        assertEquals(
                new StoreOutcome.Unavailable(Level.QUORUM, 3, 2),
                stores.tryWrite(1, Level.QUORUM, set(table, "p", "a", 1, "no", 3)));
    }

    @Test
    void aWriteAtAnyWaitsInTheBatchLogAndSurvivesMoreReplicas() {
        Stores stores = new Stores(3);
        assertEquals(
                StoreOutcome.DONE,
                stores.await(stores.at(1).create("cql.k.t", DeclaredReplicas.of(1))));
        StoredTable table = new StoredTable("cql.k.t", false, List.of());
        stores.cluster.runFor(Duration.ofSeconds(1));
        stores.isolate(3);
        for (int key = 0; key < 9; key++)
            stores.write(3, Level.ANY, set(table, "p" + key, "", 1, "x", 1));
        stores.heal();
        assertEquals(
                StoreOutcome.DONE,
                stores.await(stores.at(1).alter("cql.k.t", DeclaredReplicas.of(3))));
        stores.cluster.runFor(Duration.ofSeconds(40));
        assertEquals(9, stores.read(2, Level.THREE, Stores.all(table)).size());
    }

    @Test
    void aTimeoutOfTheBatchLogInvitesNoRetryOfAnUnloggedWrite() {
        Stores stores = new Stores(3);
        var update = new PartitionUpdate(stores.create("cql.k.t", true), Bytes.utf8("p"));
        for (int row = 0; row <= Command.MAX_PARTS; row++)
            update.add(Bytes.ofLong(row), Cell.marker(1));
        stores.cluster.runFor(Duration.ofSeconds(2));
        for (int place : List.of(2, 3))
            stores.cluster.world().network().cut(1, place, FaultKind.PARTITION);
        StoreOutcome outcome =
                stores.await(stores.at(1).write(List.of(update), false, Level.QUORUM));
        assertEquals(StoreOutcome.Step.SIMPLE, ((StoreOutcome.Timeout) outcome).step());
    }
}
