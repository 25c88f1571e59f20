package io.capstan.node.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.harness.TestClient;
import io.capstan.node.identity.InitialCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// The router of n1, which has no replica unless a test says so; the system group is on n1 to n3.
class RouterTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final NodeId CLIENT = NodeId.client(5);
    private static final TableId SPLIT = new TableId(7);

    private static final ShardId LEFT = new ShardId(7);
    private static final ShardId RIGHT = new ShardId(8);
    private static final KeyRange BELOW_M = new KeyRange(Bytes.EMPTY, Bytes.utf8("m"));
    private static final KeyRange FROM_M = new KeyRange(Bytes.utf8("m"), Bytes.EMPTY);

    private record SentRequest(NodeId node, Request request) {}

    private final List<SentRequest> sentRequests = new ArrayList<>();
    private final List<NodeOutcome> outcomes = new ArrayList<>();
    private final List<Request> coordinated = new ArrayList<>();
    private final List<String> finished = new ArrayList<>();
    private final Catalog catalog = new Catalog();
    private final List<NodeId> dead = new ArrayList<>();
    private boolean hasReplica;
    private long millis = 1_000;
    private long number;

    private final Router router =
            new Router(
                    new RouterContext() {
                        @Override
                        public NodeId self() {
                            return N1;
                        }

                        @Override
                        public boolean hasReplica(ShardId shard) {
                            return hasReplica;
                        }

                        @Override
                        public Liveness liveness(NodeId node) {
                            return dead.contains(node) ? Liveness.DEAD : Liveness.ALIVE;
                        }

                        @Override
                        public void ask(NodeId node, Request request) {
                            sentRequests.add(new SentRequest(node, request));
                        }

                        @Override
                        public void coordinate(Request request) {
                            coordinated.add(request);
                        }

                        @Override
                        public void deliver(NodeId origin, RequestId id, NodeOutcome outcome) {
                            outcomes.add(outcome);
                        }

                        @Override
                        public void finished(Request request, long begun, NodeOutcome outcome) {
                            finished.add(request.id() + " since " + begun + ": " + outcome);
                        }

                        @Override
                        public void served(
                                Request request, long tag, ShardDescriptor shard, NodeId node) {}

                        @Override
                        public void catalogIsStale() {}
                    },
                    catalog,
                    new Randomness(1));

    RouterTest() {
        InitialCluster initialCluster =
                new InitialCluster(
                        new ClusterId(1),
                        List.of(
                                new NodeEntry(N1, "n1", "a"),
                                new NodeEntry(N2, "n2", "b"),
                                new NodeEntry(N3, "n3", "c")));
        catalog.replaceAll(BootstrapRows.of(initialCluster), 1);
    }

    /// No replica answers, as without a majority.
    @Test
    void pendingRequestsAreLimitedInBytes() {
        Bytes large = Bytes.wrap(new byte[RequestLimits.MAX_VALUE_BYTES]);
        Function<RequestTag, Operation> put =
                tag ->
                        new Command.ConditionalWrite(
                                tag, List.of(), List.of(new Mutation.Put(Bytes.utf8("k"), large)));
        long room = Router.MAX_PENDING_BYTES / RequestLimits.MAX_VALUE_BYTES;
        for (long i = 0; i <= room; i++)
            router.requested(now(), request(Consistency.LINEARIZABLE, put), 0);
        assertThat(outcomes)
                .singleElement()
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.OVERLOADED));
        advance(4_000);
        outcomes.clear();
        router.requested(now(), request(Consistency.LINEARIZABLE, put), 0);
        assertThat(outcomes).isEmpty();
    }

    /// The leader n2 gets this many writes and answers none in time. It is then named as the leader
    /// again, as a follower would do.
    private void timeOutAtLeader(int writes) {
        router.leaderChanged(ShardId.SYSTEM, N2);
        for (int i = 0; i < writes; i++) router.requested(now(), put(), 0);
        sentRequests.clear();
        advance(1_000);
        router.leaderChanged(ShardId.SYSTEM, N2);
    }

    private List<NodeId> nodesAskedFor(Request request) {
        return sentRequests.stream()
                .filter(sent -> sent.request().id().equals(request.id()))
                .map(SentRequest::node)
                .toList();
    }

    @Test
    void timeoutsAtALivingPeerAreRetriedOnlyWithinTheBudget() {
        timeOutAtLeader(5_000);

        assertThat(sentRequests).hasSize(4_096);
        assertThat(outcomes).isEmpty();
    }

    @Test
    void aFailoverNeedsNoTokensAndOpensNoBreaker() {
        router.leaderChanged(ShardId.SYSTEM, N2);
        for (int i = 0; i < 5_000; i++) router.requested(now(), put(), 0);
        sentRequests.clear();
        dead.add(N2);
        advance(1_000);

        assertThat(sentRequests).hasSize(5_000);
        assertThat(router.retryStatus(now().monotonicNanos()).breakers()).isEmpty();
    }

    @Test
    void anOpenBreakerLetsOneProbeThroughAndItsAnswerAllOthers() {
        timeOutAtLeader(RetryLimits.BREAKER.failures());
        List<Request> held = List.of(put(), put(), put());
        held.forEach(request -> router.requested(now(), request, 0));
        advance(495);
        assertThat(held).allMatch(request -> nodesAskedFor(request).isEmpty());

        Request probe = put();
        millis += 5;
        router.requested(now(), probe, 0);
        advance(400);
        assertThat(held).allMatch(request -> nodesAskedFor(request).isEmpty());
        router.answered(now(), N2, probe.id(), done(probe));
        advance(700);
        assertThat(held).allMatch(request -> nodesAskedFor(request).equals(List.of(N2)));
    }

    @Test
    void requestsThatABreakerHoldsBackGoToTheNextLeader() {
        timeOutAtLeader(RetryLimits.BREAKER.failures());
        Request held = put();
        router.requested(now(), held, 0);
        router.leaderChanged(ShardId.SYSTEM, N3);
        advance(50);

        assertThat(nodesAskedFor(held)).containsExactly(N3);
    }

    @Test
    void afterAFailedProbeClientsAreRefusedAtOnceButOtherShardsAreStillAsked() {
        splitTheTable();
        timeOutAtLeader(RetryLimits.BREAKER.failures());
        advance(500);
        timeOutAtLeader(1);
        outcomes.clear();
        router.requested(now(), put(), 0);
        assertThat(outcomes.toString()).contains("Refused", "circuit breaker is open");

        router.leaderChanged(LEFT, N2);
        Request other =
                inTable(Consistency.LINEARIZABLE, _ -> new Query.Get(List.of(Bytes.utf8("a"))));
        router.requested(now(), other, 0);
        assertThat(nodesAskedFor(other)).containsExactly(N2);
    }

    private CurrentTime now() {
        return new CurrentTime(
                millis * 1_000_000, TimeInterval.around(millis, 0), HybridTime.ofMillis(millis));
    }

    private void advance(long more) {
        long end = millis + more;
        while (millis < end) {
            millis += 5;
            router.run(now());
        }
    }

    private Request request(Consistency level, Function<RequestTag, Operation> ask) {
        RequestTag tag =
                new RequestTag(
                        new RequestId(new ClientId(1), ++number),
                        1,
                        HybridTime.ofMillis(millis + 3_000));
        return new Request(
                tag,
                CLIENT,
                TableId.SYSTEM,
                ShardId.NONE,
                0,
                level,
                SessionToken.NONE,
                TraceContext.NONE,
                ask.apply(tag));
    }

    private Request put() {
        return request(Consistency.LINEARIZABLE, RouterTest::write);
    }

    private static Operation write(RequestTag tag) {
        return new Command.ConditionalWrite(
                tag, List.of(), List.of(new Mutation.Put(CatalogKeys.NEXT_TABLE, Bytes.EMPTY)));
    }

    private Request get(Consistency level) {
        return request(level, tag -> new Query.Get(List.of(CatalogKeys.NEXT_TABLE)));
    }

    private Outcome.Done done(Request request) {
        return done(request, ShardId.SYSTEM);
    }

    private Outcome.Done done(Request request, ShardId shard) {
        HybridTime stamp = request.tag().expiry();
        return new Outcome.Done(Result.WRITTEN, shard, ReadPosition.atIndex(9, stamp), stamp);
    }

    private void refuse(NodeId from, Request request, ErrorCode code) {
        router.answered(now(), from, request.id(), new Refusal(code, "no"));
    }

    @Test
    void aRedirectIsFollowedAndTheLeaderRemembered() {
        Request put = put();
        router.requested(now(), put, 0);
        NodeId first = sentRequests.getFirst().node();
        NodeId leader = first.equals(N2) ? N3 : N2;
        router.answered(now(), first, put.id(), new Outcome.Redirected(ShardId.SYSTEM, leader, 1));
        router.answered(now(), leader, put.id(), done(put));
        router.requested(now(), put(), 0);

        assertThat(sentRequests)
                .extracting(SentRequest::node)
                .containsExactly(first, leader, leader);
        assertThat(outcomes).containsExactly(done(put));
        assertThat(sentRequests.getLast().request().origin()).isEqualTo(N1);
    }

    /// The client's deadline ends before the router would repeat the request.
    @Test
    void aLeaderThatIsSilentUntilAShortDeadlineIsForgotten() {
        router.leaderChanged(ShardId.SYSTEM, N2);
        router.requested(now(), put(), 500);
        advance(600);
        router.requested(now(), put(), 500);

        assertThat(sentRequests).extracting(SentRequest::node).containsExactly(N2, N1);
    }

    @Test
    void aDeadLeaderIsAskedOnlyIfAnotherReplicaNamesIt() {
        router.leaderChanged(ShardId.SYSTEM, N2);
        dead.add(N2);
        Request put = put();
        router.requested(now(), put, 0);
        router.answered(now(), N1, put.id(), new Outcome.Redirected(ShardId.SYSTEM, N2, 1));

        assertThat(nodesAskedFor(put)).containsExactly(N1, N2);
    }

    /// Otherwise the node could not write once it is cut off from the member that stood in.
    @Test
    void aWriteOfAQuorumTableAsksTheLocalReplicaAgainAfterItHasRefusedOne() {
        hasReplica = true;
        addQuorumTable();
        Request refused = inTable(Consistency.EVENTUAL, RouterTest::write);
        router.requested(now(), refused, 0);
        refuse(N1, refused, ErrorCode.DISK_STALLED);
        advance(50);
        router.answered(now(), N2, refused.id(), done(refused, LEFT));
        router.requested(now(), inTable(Consistency.EVENTUAL, RouterTest::write), 0);

        assertThat(sentRequests).extracting(SentRequest::node).containsExactly(N1, N2, N1);
    }

    @Test
    void aRefusalThatNoReplicaCanChangeIsFinal() {
        Request put = put();
        router.requested(now(), put, 500);
        NodeId only = sentRequests.getFirst().node();
        refuse(only, put, ErrorCode.OVERLOADED);

        assertThat(outcomes).containsExactly(new Refusal(ErrorCode.OVERLOADED, "no"));
    }

    @Test
    void aCommandWithoutAnAnswerIsUnknownAtItsDeadline() {
        Request put = put();
        router.requested(now(), put, 0);

        advance(3_100);

        assertThat(outcomes).hasSize(1);
        assertThat(outcomes.getFirst()).isInstanceOf(Outcome.Unknown.class);
        assertThat(router.pending()).isZero();
    }

    @Test
    void aCommandSentTwiceToOneNodeIsUnknownAfterTemporaryRefusals() {
        Request put = put();
        router.requested(now(), put, 0);
        for (int i = 0; i < 200 && outcomes.isEmpty(); i++) {
            refuse(sentRequests.getLast().node(), put, ErrorCode.NO_LEADER);
            advance(50);
        }

        assertThat(sentRequests.size()).isGreaterThan(3);
        assertThat(outcomes.getFirst()).isInstanceOf(Outcome.Unknown.class);
    }

    /// The value that fills the row may be its own.
    @Test
    void aWriteThatMayHaveFilledItsRowIsUnknown() {
        Request put = put();
        router.requested(now(), put, 0);
        NodeId first = sentRequests.getLast().node();
        router.answered(now(), first, put.id(), new Outcome.Unknown("too few hold it"));
        advance(50);
        refuse(sentRequests.getLast().node(), put, ErrorCode.TOO_MANY_SIBLINGS);

        assertThat(outcomes.getFirst()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aWriteWithoutQuorumIsRefusedOnceAllLiveReplicasRefused() {
        hasReplica = true;
        dead.add(N3);
        Request put = put();
        router.requested(now(), put, 0);
        refuse(N1, put, ErrorCode.NO_QUORUM);
        assertThat(outcomes).isEmpty();
        advance(50);
        refuse(N2, put, ErrorCode.NO_QUORUM);

        assertThat(sentRequests).extracting(SentRequest::node).containsExactly(N1, N2);
        assertThat(outcomes).containsExactly(new Refusal(ErrorCode.NO_QUORUM, "no"));
    }

    @Test
    void aWriteWaitsForALeaderOnlyWhileAMajorityIsAlive() {
        hasReplica = true;
        dead.add(N3);
        Request hopeful = put();
        router.requested(now(), hopeful, 0);
        refuse(N1, hopeful, ErrorCode.NO_LEADER);
        advance(50);
        refuse(N2, hopeful, ErrorCode.NO_LEADER);
        assertThat(outcomes).isEmpty();
        dead.add(N2);
        Request hopeless = put();
        router.requested(now(), hopeless, 0);
        refuse(N1, hopeless, ErrorCode.NO_LEADER);

        assertThat(outcomes).containsExactly(new Refusal(ErrorCode.NO_LEADER, "no"));
    }

    @Test
    void aReadWithoutAnAnswerIsRefusedAtItsDeadline() {
        router.requested(now(), get(Consistency.LINEARIZABLE), 0);

        advance(3_100);

        assertThat(outcomes.getFirst()).isInstanceOf(Refusal.class);
    }

    @Test
    void aWeakReadAsksTheLocalReplicaFirstThenOthers() {
        hasReplica = true;
        Request get = get(Consistency.CAUSAL);
        router.requested(now(), get, 0);
        refuse(N1, get, ErrorCode.LEVEL_UNPROVEN);
        NodeId second = sentRequests.getLast().node();
        refuse(second, get, ErrorCode.LEVEL_UNPROVEN);

        assertThat(sentRequests).extracting(SentRequest::node).startsWith(N1);
        assertThat(sentRequests.stream().map(SentRequest::node).distinct())
                .containsExactlyInAnyOrder(N1, N2, N3);
    }

    @Test
    void aDuplicateRequestIsSentOnceAndAnsweredToBothOrigins() {
        Request put = put();
        router.requested(now(), put, 0);
        router.requested(now(), put.withOrigin(NodeId.client(6)), 0);
        router.answered(now(), sentRequests.getFirst().node(), put.id(), done(put));

        assertThat(sentRequests).hasSize(1);
        assertThat(outcomes).hasSize(2);
        assertThat(finished).hasSize(1);
    }

    @Test
    void aRequestPastItsDeadlineIsRefusedAtOnce() {
        Request put = put();
        millis += 4_000;
        router.requested(now(), put, 0);

        assertThat(sentRequests).isEmpty();
        assertThat(((Refusal) outcomes.getFirst()).code()).isEqualTo(ErrorCode.EXPIRED);
    }

    @Test
    void aScanUsesTheRequestedReplicaCountOnEveryShard() {
        splitTheTable();
        Request scan =
                request(
                        Consistency.EVENTUAL,
                        _ -> new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 10, Bytes.EMPTY));
        Request ofAll =
                new Request(
                        scan.tag(),
                        CLIENT,
                        SPLIT,
                        ShardId.NONE,
                        0,
                        scan.level(),
                        ReplicaCount.ALL,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        scan.operation());
        router.requested(now(), ofAll, 0);
        Request first = sentRequests.getFirst().request();
        router.answered(
                now(),
                sentRequests.getFirst().node(),
                scan.id(),
                new Outcome.Done(
                        new Result.Rows(List.of(), Bytes.EMPTY),
                        first.shard(),
                        ReadPosition.atIndex(1, HybridTime.ZERO),
                        HybridTime.ZERO));

        assertThat(sentRequests)
                .extracting(each -> each.request().replicaCount())
                .containsExactly(ReplicaCount.ALL, ReplicaCount.ALL);
    }

    @Test
    void aScanWaitsForTheCatalogThatHasTheBoundsOfItsAnswer() {
        addShard(LEFT, KeyRange.ALL, 1);
        router.requested(
                now(),
                inTable(
                        Consistency.LINEARIZABLE,
                        _ -> new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 10, Bytes.EMPTY)),
                0);
        answerWithRow("a", 1);
        assertThat(outcomes).isEmpty();

        addShard(LEFT, BELOW_M, 1_000);
        addShard(RIGHT, FROM_M, 1_000);
        advance(50);
        answerWithRow("a", 1);
        answerWithRow("x", 1);

        assertThat(TestClient.rows(outcomes.getFirst()))
                .extracting(row -> row.key().utf8())
                .containsExactly("a", "x");
    }

    @Test
    void aPositionProvesNothingAfterTheSessionWasInAnUnknownHalf() {
        addShard(LEFT, KeyRange.ALL, 1);
        assertThat(positionsSentFor("x", wasIn(LEFT, 0, 1).merge(wasIn(RIGHT, 1, 2))))
                .doesNotContainKey(LEFT);
    }

    @Test
    void aPositionProvesNothingAfterTheSessionWasInAnUnknownMerge() {
        addShard(LEFT, BELOW_M, 1_000);
        addShard(RIGHT, FROM_M, 1_000);
        assertThat(positionsSentFor("x", wasIn(RIGHT, 1, 1).merge(wasIn(LEFT, 2, 2))))
                .doesNotContainKey(RIGHT);
    }

    @Test
    void aReplicaGetsTheWholeTokenIfTheCatalogHasAllBounds() {
        addShard(LEFT, BELOW_M, 1_000);
        addShard(RIGHT, FROM_M, 1_000);
        SessionToken token = wasIn(RIGHT, 1, 1).merge(wasIn(LEFT, 1, 2));
        assertThat(positionsSentFor("x", token)).isEqualTo(token.positions());
    }

    @Test
    void keysThatASplitHasDividedGoToTheCoordinator() {
        addShard(LEFT, BELOW_M, 1_000);
        addShard(RIGHT, FROM_M, 1_000);
        Request both =
                inTable(
                        Consistency.LINEARIZABLE,
                        _ -> new Query.Get(List.of(Bytes.utf8("a"), Bytes.utf8("x"))));
        router.requested(now(), both, 0);
        assertThat(coordinated).containsExactly(both);
        assertThat(router.pending()).isZero();
    }

    @Test
    void aRequestThatCameBeforeItsTableIsCheckedAgainstIt() {
        router.requested(
                now(),
                inTable(Consistency.LINEARIZABLE, _ -> new Query.Get(List.of(Bytes.utf8("a")))),
                0);
        addQuorumTable();
        advance(500);
        assertThat(sentRequests).isEmpty();
        assertThat(((Refusal) outcomes.getFirst()).code()).isEqualTo(ErrorCode.LEVEL_UNAVAILABLE);
    }

    private static SessionToken wasIn(ShardId shard, long boundsVersion, long atMillis) {
        ReadPosition position = ReadPosition.atIndex(57, HybridTime.ofMillis(atMillis));
        return SessionToken.NONE.advance(
                shard, BoundsVersion.mark(position, boundsVersion), position.time());
    }

    private SortedMap<ShardId, ReadPosition> positionsSentFor(String key, SessionToken token) {
        Request get =
                inTable(Consistency.READ_YOUR_WRITES, _ -> new Query.Get(List.of(Bytes.utf8(key))));
        router.requested(now(), get.withToken(token), 0);
        return sentRequests.getLast().request().token().positions();
    }

    private Request inTable(Consistency level, Function<RequestTag, Operation> operation) {
        Request any = request(level, operation);
        return new Request(
                any.tag(),
                CLIENT,
                SPLIT,
                ShardId.NONE,
                0,
                level,
                SessionToken.NONE,
                TraceContext.NONE,
                any.operation());
    }

    private void answerWithRow(String key, long boundsVersion) {
        SentRequest last = sentRequests.getLast();
        Row row = new Row(Bytes.utf8(key), Bytes.EMPTY, HybridTime.ZERO);
        router.answered(
                now(),
                last.node(),
                last.request().id(),
                new Outcome.Done(
                        new Result.Rows(List.of(row), Bytes.EMPTY),
                        last.request().shard(),
                        BoundsVersion.mark(ReadPosition.atIndex(1, HybridTime.ZERO), boundsVersion),
                        HybridTime.ZERO));
    }

    /// Adds a table of two shards with the members of the system group.
    private void splitTheTable() {
        addShard(LEFT, BELOW_M, 1);
        addShard(RIGHT, FROM_M, 1);
    }

    private void addQuorumTable() {
        var policy = PolicyOptions.parse(Map.of("replication", "quorum", "conflict", "lww"));
        TableEntry table = new TableEntry(SPLIT, "carts", policy.orElseThrow());
        catalog.update(
                CatalogKeys.table("carts"), Optional.of(TableEntryCodec.INSTANCE.encode(table)), 2);
        addShard(LEFT, KeyRange.ALL, 1);
    }

    private void addShard(ShardId shard, KeyRange range, long epoch) {
        ShardDescriptor system = catalog.shard(ShardId.SYSTEM).orElseThrow();
        ShardDescriptor part =
                new ShardDescriptor(
                        shard,
                        SPLIT,
                        Partitioning.RANGE,
                        range,
                        epoch,
                        system.members(),
                        system.configuration());
        catalog.update(
                CatalogKeys.shard(shard),
                Optional.of(ShardDescriptorCodec.INSTANCE.encode(part)),
                2);
    }
}
