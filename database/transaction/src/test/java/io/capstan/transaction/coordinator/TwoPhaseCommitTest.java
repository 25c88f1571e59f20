package io.capstan.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The example of [DecidingKey]: a commit of the key `x` is sent to a shard that has just split.
class TwoPhaseCommitTest {
    private static final TableId TABLE = new TableId(7);
    private static final ShardId LEFT = new ShardId(11);
    private static final ShardId RIGHT = new ShardId(12);
    private static final HybridTime TIME = HybridTime.ofMillis(1_000);
    private static final TransactionResult ABORTED =
            new TransactionResult.Aborted(ErrorCode.SHARD_MOVED, "moved");

    private final FixedShards directory = new FixedShards();
    private final List<Request> sent = new ArrayList<>();
    private final List<NodeOutcome> replies = new ArrayList<>();
    private final ShardCalls calls = new ShardCalls(new NodeId(1), new ClientId(1));

    @Test
    void anAbortCountsOnlyInTheShardThatHoldsTheFirstKey() {
        directory.put(shard(LEFT, KeyRange.ALL, 1));
        startCommit();
        answer(LEFT, new Outcome.Unknown("no answer"));
        answer(LEFT, done(LEFT, ABORTED));
        assertThat(replies).isEmpty();

        directory.put(shard(LEFT, new KeyRange(Bytes.EMPTY, Bytes.utf8("m")), 1_000));
        directory.put(shard(RIGHT, new KeyRange(Bytes.utf8("m"), Bytes.EMPTY), 1_000));
        startStep(1);
        calls.runDue();
        answer(RIGHT, done(RIGHT, ABORTED));

        assertThat(replies).containsExactly(done(RIGHT, ABORTED));
    }

    private void startCommit() {
        startStep(0);
        ReadWriteSet rows =
                new ReadWriteSet(
                        List.of(), List.of(), List.of(new Mutation.Delete(Bytes.utf8("x"))));
        CommitRequest commit =
                new CommitRequest(
                        Attempt.first(new TransactionId(1_000, 1)),
                        0,
                        true,
                        List.of(new CommitRequest.TablePart(TABLE, rows)),
                        List.of(),
                        HybridTime.ZERO,
                        false);
        Request request =
                new Request(
                        calls.tag(),
                        NodeId.client(1),
                        TABLE,
                        ShardId.NONE,
                        0,
                        Consistency.LINEARIZABLE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        commit);
        new TwoPhaseCommit(
                        calls,
                        directory,
                        new CommitFinisher(calls, directory),
                        request,
                        commit,
                        new TableShards(directory, TABLE).divide(rows))
                .start();
    }

    private void answer(ShardId shard, NodeOutcome outcome) {
        Request request = sent.removeFirst();
        assertThat(request.shard()).isEqualTo(shard);
        calls.answered(request.id(), outcome);
    }

    /// An answer from the bounds after the split.
    private static NodeOutcome done(ShardId shard, Result result) {
        return new Outcome.Done(
                result, shard, BoundsVersion.mark(ReadPosition.atIndex(1, TIME), 1), TIME);
    }

    private static ShardDescriptor shard(ShardId id, KeyRange range, long epoch) {
        return new ShardDescriptor(
                id,
                TABLE,
                Partitioning.RANGE,
                range,
                epoch,
                List.of(),
                Configuration.ofVoters(List.<ReplicaId>of()));
    }

    private void startStep(long seconds) {
        Outbox<?> out =
                (Outbox<?>)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Outbox.class},
                                (_, _, arguments) -> record(arguments[arguments.length - 1]));
        calls.startStep(
                new CurrentTime(seconds * 1_000_000_000, TimeInterval.around(1_000, 1), TIME), out);
    }

    private boolean record(Object effect) {
        return (effect instanceof Request request && sent.add(request))
                || (effect instanceof NodeOutcome outcome && replies.add(outcome));
    }
}
