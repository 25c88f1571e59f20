package io.capstan.transaction.coordinator;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.trace.CoverageMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The coordinator's requests to shards and its delays, each with what happens afterwards. The
/// router limits the open requests, and answers each of them by its expiry.
///
/// Invariant: no two open requests have the same number, so each answer continues its own work.
final class ShardCalls {
    static final Timer TIMER = new Timer("transactions");
    static final NodeOutcome TOO_LATE =
            new Refusal(
                    ErrorCode.FORGOTTEN,
                    "the commit took so long that its outcome may no longer be kept; read the data to find out");

    /// How long one step of a commit may take; enough for an election.
    private static final long STEP_MILLIS = 4_000;

    private static final TableId NO_TABLE = new TableId(0);

    private final NodeId self;
    private final ClientId client;
    private final Map<Long, Consumer<NodeOutcome>> open = new LinkedHashMap<>();
    private final TreeMap<Long, List<Runnable>> delayed = new TreeMap<>();
    private long lastNumber;
    private @Nullable CurrentTime now;
    private @Nullable Outbox<?> out;

    ShardCalls(NodeId self, ClientId client) {
        this.self = self;
        this.client = client;
    }

    void startStep(CurrentTime time, Outbox<?> outbox) {
        now = time;
        out = outbox;
    }

    CurrentTime now() {
        return Objects.requireNonNull(now);
    }

    private Outbox<?> out() {
        return Objects.requireNonNull(out);
    }

    int openCalls() {
        return open.size();
    }

    boolean hasDelayedTasks() {
        return !delayed.isEmpty();
    }

    /// A tag for one step of a commit.
    RequestTag tag() {
        return tag(HybridTime.MAX);
    }

    /// The same, but it expires no later than `latest`.
    RequestTag tag(HybridTime latest) {
        HybridTime usual = now().hybrid().plusMillis(STEP_MILLIS);
        return tagUntil(usual.isAfter(latest) ? latest : usual);
    }

    /// For a transaction that the coordinator begins itself.
    TransactionId newTransaction() {
        return new TransactionId(now().hybrid().millis(), uniqueNumber());
    }

    /// A number that no other coordinator, and no other call of this method, is likely to get.
    long uniqueNumber() {
        return client.value() + ++lastNumber;
    }

    void mark(CoverageMark mark) {
        out().publish(new ActorEvent.MarkReached(mark));
    }

    private RequestTag tagUntil(HybridTime expiry) {
        return new RequestTag(new RequestId(client, ++lastNumber), 0, expiry);
    }

    void command(ShardId shard, TransactionCommand command, Consumer<NodeOutcome> then) {
        command(TraceContext.NONE, shard, command, then);
    }

    void command(
            TraceContext trace,
            ShardId shard,
            TransactionCommand command,
            Consumer<NodeOutcome> then) {
        call(command.tag(), shard, Consistency.LINEARIZABLE, trace, command, then);
    }

    /// Sends a step that a client's commit waits for, as a part of its trace.
    void step(
            Request whole, ShardId shard, TransactionCommand command, Consumer<NodeOutcome> then) {
        command(whole.trace(), shard, command, then);
    }

    void query(ShardId shard, Query query, Consumer<NodeOutcome> then) {
        query(tag(), shard, query, then);
    }

    void query(RequestTag tag, ShardId shard, Query query, Consumer<NodeOutcome> then) {
        call(tag, shard, Consistency.LINEARIZABLE, TraceContext.NONE, query, then);
    }

    /// Sends a part of a client's read, with its level, expiry and trace.
    void read(Request whole, ShardId shard, TransactionQuery query, Consumer<NodeOutcome> then) {
        call(tagUntil(whole.tag().expiry()), shard, whole.level(), whole.trace(), query, then);
    }

    /// Sends a read that the coordinator needs for a client's request.
    void readFor(
            Request whole,
            ShardId shard,
            RowsToRead target,
            ReadTime time,
            Consumer<NodeOutcome> then) {
        var read = new TransactionQuery.Read(target, time, Optional.empty());
        call(tag(whole.tag().expiry()), shard, Consistency.LINEARIZABLE, whole.trace(), read, then);
    }

    private void call(
            RequestTag tag,
            ShardId shard,
            Consistency level,
            TraceContext trace,
            NodeOperation operation,
            Consumer<NodeOutcome> then) {
        long number = tag.id().number();
        Invariant.check(open.put(number, then) == null, "request %d is already open", number);
        out().call(
                        new Request(
                                tag,
                                self,
                                NO_TABLE,
                                shard,
                                0,
                                level,
                                SessionToken.NONE,
                                trace,
                                operation));
    }

    void answered(RequestId id, NodeOutcome outcome) {
        Consumer<NodeOutcome> then = open.remove(id.number());
        if (then != null) then.accept(outcome);
    }

    void reply(Request request, NodeOutcome outcome) {
        boolean mayBeWrong =
                resultOf(outcome) instanceof TransactionResult.Aborted
                        && mayBeForgottenAt(request, now().hybrid());
        out().reply(request.id(), mayBeWrong ? TOO_LATE : outcome);
    }

    /// Whether the request is a commit with a brief outcome that shards may have forgotten by then.
    /// Half of the retention is left for the clocks.
    static boolean mayBeForgottenAt(Request request, HybridTime time) {
        return request.operation() instanceof CommitRequest commit
                && commit.shortcuts().briefOutcome()
                && time.millis() - commit.attempt().transaction().startMillis()
                        > TransactionLimits.BRIEF_RETENTION.toMillis() / 2;
    }

    void after(long millis, Runnable task) {
        delayed.computeIfAbsent(now().monotonicNanos() + millis * 1_000_000, _ -> new ArrayList<>())
                .add(task);
        setTimer();
    }

    /// The time that the commit timestamp must come after.
    HybridTime timeBefore(CommitRequest commit) {
        return commit.commitWait()
                ? HybridTime.max(commit.after(), HybridTime.ofMillis(now().wall().latestMillis()))
                : commit.after();
    }

    /// Commit wait: passes the answer on once `time` has passed on every correct clock.
    void whenPast(
            Request request, HybridTime time, NodeOutcome answer, Consumer<NodeOutcome> then) {
        long millis = now().wall().commitWaitMillis(time.millis());
        if (millis <= 0) then.accept(answer);
        else if (!time.isAfter(request.tag().expiry()))
            after(millis, () -> whenPast(request, time, answer, then));
        else then.accept(new Outcome.Unknown("commit wait would end after the deadline"));
    }

    void replyWhenPast(Request request, HybridTime time, NodeOutcome answer) {
        whenPast(request, time, answer, outcome -> reply(request, outcome));
    }

    void runDue() {
        while (!delayed.isEmpty() && delayed.firstKey() <= now().monotonicNanos())
            delayed.pollFirstEntry().getValue().forEach(Runnable::run);
        setTimer();
    }

    private void setTimer() {
        if (!delayed.isEmpty())
            out().schedule(
                            TIMER,
                            Duration.ofNanos(
                                    Math.max(0, delayed.firstKey() - now().monotonicNanos())));
    }

    /// An answer that comes from no shard, and so adds no position to the client's session.
    static NodeOutcome withoutPosition(Result result, HybridTime time) {
        return new Outcome.Done(
                result, ShardId.SYSTEM, ReadPosition.atIndex(0, HybridTime.ZERO), time);
    }

    /// Why an attempt is aborted after a step has failed in this way.
    static TransactionResult.Aborted reasonOf(NodeOutcome failure) {
        if (resultOf(failure) instanceof TransactionResult.Aborted aborted) return aborted;
        if (failure instanceof Refusal refused && refused.code() != ErrorCode.EXPIRED)
            return new TransactionResult.Aborted(refused);
        return new TransactionResult.Aborted(
                ErrorCode.COMMIT_INTERRUPTED,
                "a shard of the transaction did not answer in time; run it again, or check `capstan status`");
    }

    /// The result of a request that was carried out; null for any other outcome.
    static @Nullable Result resultOf(NodeOutcome outcome) {
        return outcome instanceof Outcome.Done done ? done.result() : null;
    }
}
