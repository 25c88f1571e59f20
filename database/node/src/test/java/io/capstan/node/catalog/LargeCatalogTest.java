package io.capstan.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A catalog with the shards of 200 absent nodes, on a node with a replica of the system group and
/// on one without.
@Tag("slow")
class LargeCatalogTest {
    private final TestCluster world = TestCluster.atNewestVersion(1);
    private final TestClient client = world.client();
    private final TestNode voter = world.node("n1");

    private static Mutation shard(int number, long epoch) {
        ReplicaId replica = new ReplicaId(epoch);
        ShardDescriptor shard =
                new ShardDescriptor(
                        new ShardId(1_000 + number),
                        new TableId(1_000),
                        Partitioning.RANGE,
                        new KeyRange(Bytes.ofLong(number), Bytes.ofLong(number + 1L)),
                        epoch,
                        List.of(new Member(replica, new NodeId(1_000 + (number + epoch) % 200))),
                        Configuration.ofVoters(List.of(replica)));
        return new Mutation.Put(
                CatalogKeys.shard(shard.shard()), ShardDescriptorCodec.INSTANCE.encode(shard));
    }

    private void write(List<Mutation> rows) {
        var request =
                client.request(
                        TableId.SYSTEM,
                        Consistency.LINEARIZABLE,
                        tag -> new Command.ConditionalWrite(tag, List.of(), rows));
        client.sendAsNode(voter, request.withShard(ShardId.SYSTEM, 0));
        world.run(Duration.ofMillis(20));
    }

    private TestNode joinAfterShards(int thousands) {
        for (int first = 0; first < thousands * 1_000; first += 1_000)
            write(IntStream.range(first, first + 1_000).mapToObj(i -> shard(i, 1)).toList());
        TestNode joined = world.start("n2");
        world.run(Duration.ofSeconds(3));
        assertThat(joined.replicas()).isEmpty();
        return joined;
    }

    private static Catalog saved(TestNode node) {
        Catalog catalog = new Catalog();
        new CatalogFile(node.disk).load(catalog);
        return catalog;
    }

    /// The catalog has 3 MB. Heartbeats are part of the figures.
    @Test
    void aChangeAmongFiftyThousandShardsCostsAboutAsMuchAsItsRow() {
        TestNode other = joinAfterShards(50);
        long received = other.receivedBytes;
        long written = other.disk.catalogBytesWritten() + voter.disk.catalogBytesWritten();
        long scans = other.host().catalogScans() + voter.host().catalogScans();
        int changes = 10;
        for (int i = 0; i < changes; i++) {
            write(List.of(shard(i, 2)));
            world.run(Duration.ofMillis(400));
        }
        assertThat((other.receivedBytes - received) / changes).isLessThan(2_000);
        assertThat(
                        (other.disk.catalogBytesWritten()
                                        + voter.disk.catalogBytesWritten()
                                        - written)
                                / changes)
                .isLessThan(300);
        assertThat(other.host().catalogScans() + voter.host().catalogScans()).isEqualTo(scans);
        assertThat(saved(other).shard(new ShardId(1_009)).orElseThrow().epoch()).isEqualTo(2);
    }

    @Test
    void aNodeThatHasMissedMoreThanTheVoterKnowsReadsEverything() {
        TestNode other = joinAfterShards(1);
        world.isolate("n2", true);
        write(List.of(new Mutation.Delete(CatalogKeys.shard(new ShardId(1_000)))));
        world.run(Duration.ofSeconds(1));
        world.kill("n1");
        world.start("n1");
        world.run(Duration.ofSeconds(3));
        write(List.of(shard(1, 2)));
        world.isolate("n2", false);
        world.run(Duration.ofSeconds(5));
        assertThat(saved(other).shard(new ShardId(1_000))).isEmpty();
        assertThat(saved(other).rows().equals(saved(voter).rows())).isTrue();
    }
}
