package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Member;
import io.capstan.core.time.HybridTime;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The digest of each replica as of a time, requested through any node.
class ReplicaDigestTest {
    private static final ShardId SHARD = new ShardId(2);

    private final TestCluster world = new TestCluster(4);
    private final TestClient client = world.client();

    private TableId table() {
        world.awaitCatalog();
        TableId table = client.createTable(world.node("n1"), "carts", TestCluster.policy(1));
        for (int i = 0; i < 20; i++) client.put(world.node("n1"), table, "k" + i, "v" + i);
        return table;
    }

    private NodeOutcome digest(TableId table, long replica, HybridTime at) {
        Request request =
                client.request(
                        table,
                        Consistency.EVENTUAL,
                        tag -> new Query.Digest(new ReplicaId(replica), at, Bytes.EMPTY, 100));
        return client.ask(world.node("n1"), request.withShard(SHARD, 0));
    }

    private HybridTime now() {
        return HybridTime.ofMillis(world.wallMillis());
    }

    @Test
    void replicasGiveTheSameDigestOfOneTimeDuringWrites() {
        TableId table = table();
        HybridTime at = now();
        NodeOutcome first = digest(table, 1, at);
        client.put(world.node("n1"), table, "k3", "later");
        Result expected = ((Outcome.Done) first).result();
        assertThat(((Result.RowsDigest) expected).rows()).isEqualTo(20);
        for (long replica : new long[] {1, 2, 3}) {
            Outcome.Done done = (Outcome.Done) digest(table, replica, at);
            assertThat(done.result()).isEqualTo(expected);
        }
        Outcome.Done newer = (Outcome.Done) digest(table, 2, now());
        assertThat(newer.result()).isNotEqualTo(expected);
    }

    @Test
    void aTimeBeforeTheReplicasSnapshotIsRefused() {
        TableId table = table();
        HybridTime before = now();
        client.put(world.node("n1"), table, "k3", "later");
        world.run(Duration.ofSeconds(1));
        TestNode spare =
                world.nodes().stream()
                        .filter(m ->
                                m.host().status().replicas().stream()
                                        .noneMatch(r -> r.address().shard().equals(SHARD)))
                        .findFirst()
                        .orElseThrow();
        Member added = new Member(new ReplicaId(4), spare.id());
        client.administer(
                world.node("n1"),
                SHARD,
                new AdminOperation.ChangeMembers(1, List.of(new MemberChange.AddVoter(added))));
        world.run(Duration.ofSeconds(1));

        Refusal refused = (Refusal) digest(table, 4, before);
        assertThat(refused.code()).isEqualTo(ErrorCode.LEVEL_UNAVAILABLE);
        assertThat(refused.message()).contains("later time");
        assertThat(((Outcome.Done) digest(table, 4, now())).result())
                .isEqualTo(((Outcome.Done) digest(table, 1, now())).result());
    }

    @Test
    void anUnknownReplicaIsRefusedByName() {
        TableId table = table();
        Refusal refused = (Refusal) digest(table, 77, now());
        assertThat(refused.code()).isEqualTo(ErrorCode.SHARD_MOVED);
        assertThat(refused.message()).contains("r77");
    }
}
