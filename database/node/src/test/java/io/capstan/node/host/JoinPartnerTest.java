package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// A part of a scan that joins its rows with those of another range of its shard.
class JoinPartnerTest {
    private static final KeyRange SCANNED = new KeyRange(Bytes.utf8("a"), Bytes.utf8("b"));
    private static final KeyRange WRITTEN = new KeyRange(Bytes.utf8("p"), Bytes.utf8("q"));
    private static final KeyRange OTHER = new KeyRange(Bytes.utf8("x"), Bytes.utf8("y"));

    private final TestCluster cluster = TestCluster.atNewestVersion(3);
    private final TestClient client = cluster.client();
    private final TestNode node = cluster.node("n1");

    /// The write may commit at a time before the snapshot, which the join would then have missed.
    @Test
    void aJoinWaitsForAPreparedWriteOfItsPartner() {
        ShardDescriptor shard = createShard("t");
        ShardDescriptor decider = createShard("other");
        Attempt writer = Attempt.first(new TransactionId(cluster.wallMillis(), 1));
        var rows =
                new ReadWriteSet(
                        List.of(),
                        List.of(),
                        List.of(new Mutation.Put(WRITTEN.from(), Bytes.utf8("new"))));
        send(shard, tag -> new TransactionCommand.Prepare(tag, writer, 0, decider.shard(), rows));
        HybridTime snapshot = HybridTime.ofMillis(cluster.wallMillis());

        Request unconcerned = join(shard.table(), snapshot, List.of(OTHER));
        Request waiting = join(shard.table(), snapshot, List.of(OTHER, WRITTEN));

        assertThat(client.answer(unconcerned)).containsInstanceOf(Outcome.Done.class);
        assertThat(client.answer(waiting)).isEmpty();
        send(shard, tag -> new TransactionCommand.Finish(tag, writer, Optional.of(snapshot)));
        assertThat(client.await(waiting)).isInstanceOf(Outcome.Done.class);
    }

    private ShardDescriptor createShard(String name) {
        var policy = (PolicyCheck.Accepted) PolicyOptions.draft(Map.of("partitioning", "range"));
        TableId table = client.createTable(node, name, policy.policy());
        cluster.run(Duration.ofSeconds(3));
        return node.host().status().replicas().stream()
                .map(replica -> replica.descriptor())
                .filter(shard -> shard.table().equals(table))
                .findFirst()
                .orElseThrow();
    }

    private Request join(TableId table, HybridTime snapshot, List<KeyRange> partners) {
        var part =
                new RowsToRead.Part(
                        SCANNED, List.of(SCANNED), false, 10, 10, Bytes.EMPTY, false, partners);
        var read =
                new TransactionQuery.Read(
                        part, ReadTime.exactly(snapshot), Optional.empty(), Optional.empty());
        Request request = client.request(table, Consistency.LINEARIZABLE, _ -> read);
        client.send(node, request);
        cluster.run(Duration.ofMillis(100));
        return request;
    }

    private void send(ShardDescriptor shard, Function<RequestTag, Operation> step) {
        Request request = client.request(shard.table(), Consistency.LINEARIZABLE, step);
        client.sendAsNode(
                cluster.node(cluster.leaderOf(shard.shard())),
                request.withShard(shard.shard(), shard.epoch()));
        cluster.run(Duration.ofMillis(20));
    }
}
