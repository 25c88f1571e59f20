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
        TableId main = call(client -> client.table("sql.capstan").id());
        List<ShardDescriptor> shards =
                call(client -> {
                    new ShardBounds(client).splitAt(main, StorageKeys.CATALOG_VERSION);
                    return client.shards();
                });
        for (ShardDescriptor shard : shards)
            if (shard.table().equals(main))
                moveLeader(shard, shard.range().from().equals(Bytes.EMPTY) ? 3 : 2);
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
    void aRestartedNodeRefusesStatementsIfAPartIsOlderThanTheVersion() {
        var _ =
                call(client -> {
                    new ShardBounds(client)
                            .splitAt(client.table("sql.capstan").id(), StorageKeys.catalogEntry(1));
                    return true;
                });
        pass(2);
        run(there, "alter table t add m int default 7");
        restartInMinority();
        assertFails("57P03", "table t");
        heal();
        assertEverywhere("select count(m) from t", "0");
    }
}
