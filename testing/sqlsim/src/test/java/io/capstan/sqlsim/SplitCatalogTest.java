package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.ShardBounds;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sql.layout.StorageKeys;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Node 3 leads the shard with the catalog's entries, and node 2 the one with its version.
@Tag("slow")
class SplitCatalogTest extends ConstraintCases {
    @BeforeEach
    void splitCatalog() {
        create("n int", "", "create table u (id int primary key)", "insert into u values (1)");
        for (ShardDescriptor shard : splitAt(StorageKeys.CATALOG_VERSION))
            moveLeader(shard, shard.range().from().equals(Bytes.EMPTY) ? 3 : 2);
    }

    /// Returns the shards of the main keyspace.
    private List<ShardDescriptor> splitAt(Bytes key) {
        return call(client -> {
            TableId main = client.table("sql.capstan").id();
            new ShardBounds(client).splitAt(main, key);
            return client.shards().stream().filter(shard -> shard.table().equals(main)).toList();
        });
    }

    private void moveLeader(ShardDescriptor shard, int place) {
        Member next =
                shard.members().stream()
                        .filter(member -> member.node().equals(world.node(place).id()))
                        .findFirst()
                        .orElseThrow();
        var _ =
                there.process()
                        .client()
                        .send(
                                shard.table(),
                                shard.shard(),
                                Consistency.LINEARIZABLE,
                                new AdminOperation.TransferLeadership(next.replica()));
        pass(2);
    }

    @Test
    void aNodeThatHasOnlyTheVersionOfAChangeDoesNotGiveItToOldEntries() {
        world.network().cut(3, 1, FaultKind.PARTITION);
        run(there, "alter table u add n int default 7");
        world.runFor(SECOND_NANOS / 4);
        cut();
        run(here, "insert into t values (1, 1)");
        pass(2);
        assertThat(rows(here, "table t")).isEqualTo("1|1");
        heal();
        assertEverywhere("table u", "1|7");
    }

    @Test
    void aNodeThatRestartsInTheMinorityLoadsBothParts() {
        run(there, "alter table t add m int default 7");
        restartInMinority();
        run(here, "insert into t values (1, 1)");
        assertThat(rows(here, "table t")).isEqualTo("1|1|7");
    }

    @Test
    void aCatalogThatIsOlderThanAnyBoundOnStalenessIsLoaded() {
        for (int place = 1; place <= 3; place++)
            world.node(place).clock().setOffset(Consistency.Bounded.MAX_STALENESS.toMillis());
        pass(5);
        restartInMinority();
        assertThat(rows(here, "select count(*) from t")).isEqualTo("0");
    }

    @Test
    void aNodeThatCannotLoadTheCatalogDoesNotShowAnEmptyOne() {
        splitAt(StorageKeys.catalogEntry(1));
        pass(2);
        run(there, "alter table t add m int default 7");
        restartInMinority();
        assertFails("57P03", "table t");
        assertFails("57P03", "select count(*) from pg_tables where tablename = 't'");
        assertFails("57P03", "select to_regclass('t')");
        heal();
        assertEverywhere("select count(m) from t", "0");
    }

    @Test
    void aNodeThatCannotLoadTheCatalogWaitsForALateLeader() {
        splitAt(StorageKeys.catalogEntry(1));
        pass(2);
        run(there, "alter table t add m int default 7");
        here.process().kill(true);
        pass(8);
        here = connectAgain(1, 1);
        for (int place = 2; place <= 3; place++) world.node(place).pause(0, 3 * SECOND_NANOS);
        assertThat(rows(here, "select count(m) from t")).isEqualTo("0");
    }

    @Test
    void aTableIsNotLoadedWithoutItsRowSecurity() {
        run(there, "alter table t enable row level security");
        int oid = Integer.parseInt(rows(there, "select 't'::regclass::oid"));
        Bytes laterEntries = StorageKeys.catalogEntry(oid + 1);
        for (ShardDescriptor shard : splitAt(laterEntries))
            moveLeader(shard, shard.range().from().equals(laterEntries) ? 3 : 2);
        world.network().cut(2, 1, FaultKind.PARTITION);
        run(there, "drop table t");
        world.runFor(SECOND_NANOS / 4);
        cutNow();
        restartInMinority();
        assertFails("57P03", "select relrowsecurity from pg_class where relname = 't'");
    }
}
