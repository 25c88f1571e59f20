package io.capstan.node.host;

import static io.capstan.node.harness.TestPrograms.APPEND;
import static io.capstan.node.harness.TestPrograms.GET;
import static io.capstan.node.harness.TestPrograms.THROW;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.RangePrograms;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Shard programs, partitions and deadlines on three nodes.
final class ShardProgramsTest {
    private static final String KEY = "partitn1key";

    private final BoundsCluster cluster = new BoundsCluster();
    private final TestCluster world = cluster.world;
    private final TestClient client = cluster.client;
    private final TableId table = client.createTable(cluster.node(), "p", policy(2));

    private static TablePolicy policy(int shards) {
        var options = new TreeMap<>(Map.of("partitioning", "prefix", "shards", "" + shards));
        return ((PolicyCheck.Accepted) PolicyOptions.parse(options)).policy();
    }

    private static ProgramCall call(int kind, String key) {
        return new ProgramCall(kind, Partitions.around(Bytes.utf8(key)), Bytes.utf8(key));
    }

    private Request command(ProgramCall call) {
        return client.request(
                table, Consistency.LINEARIZABLE, tag -> new Command.Program(tag, call));
    }

    private NodeOutcome ask(Request request) {
        return client.ask(cluster.node(), request);
    }

    private static Bytes output(NodeOutcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Result.ProgramOutput) ((Outcome.Done) outcome).result()).output();
    }

    private static ErrorCode code(NodeOutcome outcome) {
        return ((Refusal) outcome).code();
    }

    private String value(String key) {
        return client.get(cluster.node(), table, key);
    }

    private void write(List<Mutation> rows) {
        assertThat(
                        ask(
                                client.request(
                                        table,
                                        Consistency.LINEARIZABLE,
                                        tag -> new Command.ConditionalWrite(tag, List.of(), rows))))
                .isInstanceOf(Outcome.Done.class);
    }

    private Mutation deadline(String key, long inMillis, long graceMillis) {
        var deadline =
                new Deadline(world.wallMillis() + inMillis, graceMillis, APPEND, Bytes.utf8(key));
        return new Mutation.Put(Deadline.key(Bytes.utf8(key), Bytes.utf8(key)), deadline.encode());
    }

    private void killLeader() {
        world.kill(world.leaderOf(cluster.shardsOf(table).getFirst().shard()));
        world.run(Duration.ofSeconds(5));
    }

    @Test
    void aRetryAtTheNextLeaderGetsTheLongOutputAndDoesNotRunAgain() {
        String before = "x".repeat(1_000);
        client.put(cluster.node(), table, KEY, before);
        Request append = command(call(APPEND, KEY));
        assertThat(output(ask(append)).utf8()).isEqualTo(before + "+");
        killLeader();
        assertThat(output(ask(append)).utf8()).isEqualTo(before + "+");
        assertThat(value(KEY)).isEqualTo(before + "+");
    }

    @Test
    void aProgramThatThrowsChangesNothingAndStaysRefused() {
        Request failing = command(call(THROW, KEY));
        assertThat(code(ask(failing))).isEqualTo(ErrorCode.MALFORMED);
        world.client().put(cluster.node(), table, "partitn1ok", "yes");
        assertThat(code(ask(failing))).isEqualTo(ErrorCode.MALFORMED);
        assertThat(value(KEY)).isEmpty();
        assertThat(output(ask(command(call(THROW, KEY)))).utf8()).isEqualTo("yes");
    }

    @Test
    void callsThatNoShardCanRunAreRefused() {
        assertThat(code(ask(command(call(999, KEY))))).isEqualTo(ErrorCode.MALFORMED);
        assertThat(code(ask(command(new ProgramCall(APPEND, KeyRange.ALL, Bytes.utf8(KEY))))))
                .isEqualTo(ErrorCode.MALFORMED);
        assertThat(code(ask(cluster.request(table, new Query.Program(call(APPEND, KEY))))))
                .isEqualTo(ErrorCode.MALFORMED);
        for (TableId other :
                List.of(
                        TableId.SYSTEM,
                        client.createTable(cluster.node(), "h", TestCluster.policy(1))))
            assertThat(code(ask(cluster.request(other, new Query.Program(call(GET, KEY))))))
                    .isEqualTo(ErrorCode.MALFORMED);
    }

    @Test
    void programsAndPartitionsWaitForTheirClusterVersion() {
        TestCluster old = new TestCluster(3);
        old.awaitCatalog();
        TestClient early = old.client();
        TestNode node = old.node("n1");
        TableId hashed = early.createTable(node, "h", TestCluster.policy(1));
        Request program =
                early.request(
                        hashed,
                        Consistency.LINEARIZABLE,
                        tag -> new Command.Program(tag, call(APPEND, KEY)));
        for (NodeOutcome outcome :
                List.of(early.ask(node, program), early.askToCreate(node, "p", policy(1))))
            assertThat(((Refusal) outcome).message()).contains("version 13");
    }

    @Test
    void theProgramsOfAGatewayWaitForTheirClusterVersion() {
        TestCluster old = new TestCluster(3);
        old.awaitCatalog();
        TestClient early = old.client();
        TableId hashed = early.createTable(old.node("n1"), "h", TestCluster.policy(1));
        Request program =
                early.request(
                        hashed,
                        Consistency.LINEARIZABLE,
                        tag -> new Command.Program(tag, call(SampleGateway.FIRST_PROGRAM, KEY)));
        assertThat(((Refusal) early.ask(old.node("n1"), program)).message()).contains("version 14");
    }

    @Test
    void aQueryWaitsUntilItsOutputIsNotEmpty() {
        Request waiting = cluster.request(table, new Query.Program(call(GET, KEY), 5_000));
        client.send(cluster.node(), waiting);
        world.run(Duration.ofSeconds(3));
        assertThat(client.answer(waiting)).isEmpty();
        long written = world.wallMillis();
        world.client().put(cluster.node(), table, KEY, "here");
        assertThat(output(client.await(waiting)).utf8()).isEqualTo("here");
        assertThat(world.wallMillis() - written).isLessThan(20);
        assertThat(
                        output(
                                ask(
                                        cluster.request(
                                                table,
                                                new Query.Program(call(GET, "partitn1none"), 50)))))
                .isEqualTo(Bytes.EMPTY);
    }

    @Test
    void aProgramWaitsForALockAmongItsKeys() {
        Attempt holder = Attempt.first(new TransactionId(world.wallMillis(), 1));
        var lock =
                new LockRequest(holder, LockMode.EXCLUSIVE, WaitPolicy.WAIT, 100, HybridTime.ZERO);
        NodeOutcome locked =
                ask(
                        cluster.request(
                                table,
                                new TransactionQuery.Read(
                                        new RowsToRead.Keys(List.of(Bytes.utf8(KEY))),
                                        ReadTime.atLeast(HybridTime.ZERO),
                                        Optional.of(lock))));
        assertThat(output(ask(command(call(APPEND, "partitn2key")))).utf8()).isEqualTo("+");
        Request append = command(call(APPEND, KEY));
        client.send(cluster.node(), append);
        world.run(Duration.ofMillis(200));
        assertThat(client.answer(append)).isEmpty();
        Request release = cluster.request(table, new TransactionQuery.ReleaseLocks(holder));
        ask(release.withShard(cluster.shardsOf(table).getFirst().shard(), 0));
        assertThat(locked).isInstanceOf(Outcome.Done.class);
        assertThat(output(client.await(append)).utf8()).isEqualTo("+");
    }

    @Test
    void aRangeIsCountedAndDeletedShardByShard() {
        write(
                IntStream.range(0, 1_000)
                        .<Mutation>mapToObj(i -> new Mutation.Put(Bytes.ofLong(i), Bytes.EMPTY))
                        .toList());
        write(List.of(new Mutation.Put(Bytes.ofLong(-1), Bytes.EMPTY)));
        Request count =
                cluster.request(table, new Query.Program(RangePrograms.count(KeyRange.ALL)));
        var first = new RangePrograms.Progress(1_000, Bytes.ofLong(Long.MIN_VALUE));
        assertThat(RangePrograms.Progress.decode(output(ask(count)))).isEqualTo(first);
        assertThat(
                        RangePrograms.Progress.decode(
                                output(ask(command(RangePrograms.delete(KeyRange.ALL))))))
                .isEqualTo(first);
        KeyRange rest = first.rest(KeyRange.ALL).orElseThrow();
        assertThat(RangePrograms.Progress.decode(output(ask(command(RangePrograms.delete(rest))))))
                .isEqualTo(new RangePrograms.Progress(1, Bytes.EMPTY));
        assertThat(client.scan(cluster.node(), table, 100)).isEmpty();
    }

    @Test
    void aDeadlineRunsOnceAfterASplitAndANewLeader() {
        String other = "partitn2key";
        write(List.of(deadline(KEY, 20_000, 0), deadline(other, 20_000, 0)));
        assertThat(cluster.ask(new AdminOperation.SplitTable(table, Bytes.utf8(other))))
                .isInstanceOf(Refusal.class);
        cluster.run(new AdminOperation.SplitTable(table, Bytes.utf8("partitn2")));
        killLeader();
        assertThat(value(KEY) + value(other)).isEmpty();
        world.run(Duration.ofSeconds(20));
        assertThat(value(KEY) + " " + value(other)).isEqualTo("+ +");
    }

    @Test
    void aNewLeaderWaitsForTheGraceOfADeadline() {
        write(List.of(deadline(KEY, 1_000, 10_000)));
        killLeader();
        assertThat(value(KEY)).isEmpty();
        world.run(Duration.ofSeconds(10));
        assertThat(value(KEY)).isEqualTo("+");
    }

    @Test
    void aReplicaCatchesUpOnShortEntriesThatWriteMuchInSeveralTurns() {
        client.put(cluster.node(), table, KEY, "x".repeat(500_000));
        TestNode late = world.node("n3");
        world.kill("n3");
        world.run(Duration.ofSeconds(5));
        for (int entry = 0; entry < 20; entry++) output(ask(command(call(APPEND, KEY))));
        world.start("n3");
        world.run(Duration.ofSeconds(5));
        assertThat(late.host().appliedPeaks().turnBytes()).isBetween(8L << 20, 10L << 20);
        assertThat(late.host().memory().usedBytes()).isZero();
    }

    @Test
    void oneTurnHoldsOnlySoManyLongOutputs() {
        client.put(cluster.node(), table, KEY, "x".repeat(1_000_000));
        TestNode leader = world.node(world.leaderOf(cluster.shardsOf(table).getFirst().shard()));
        List<Request> reads =
                IntStream.range(0, 40)
                        .mapToObj(_ -> cluster.request(table, new Query.Program(call(GET, KEY))))
                        .toList();
        reads.forEach(read -> client.send(leader, read));
        assertThat(reads.stream().map(client::await).filter(Outcome.Done.class::isInstance).count())
                .isEqualTo(33);
        assertThat(output(ask(reads.getLast())).length()).isEqualTo(1_000_000);
    }
}
