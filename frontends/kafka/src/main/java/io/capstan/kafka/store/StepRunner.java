package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCategory;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.program.StepCall;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.Batcher;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.session.User;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Sends steps to their shards. Those of one turn of the loop share a call for each shard, user and
/// mode.
///
/// Invariant: a step that writes is sent again only if it has certainly not run.
public final class StepRunner {
    /// A call has no more, unless one step has. A query of this size stays on the event loop.
    private static final int MAX_QUERIES = 64;

    private static final int MAX_OTHER_STEPS = 256;
    private static final int MAX_BYTES = 768 << 10;

    /// Under a rate limit, a call has the steps of at most this fraction of a second, because it is
    /// admitted as a whole.
    private static final int CALLS_PER_SECOND = 10;

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);
    private static final int WAIT_MILLIS = 5_000;

    /// Where a step runs. Nobody is charged without a `user`. Only queries heed the `level`.
    public record Place(TableEntry table, Bytes prefix, Optional<User> user, Consistency level) {}

    private record Lane(
            TableId table,
            String tableName,
            ShardId shard,
            Optional<User> user,
            Step.Mode mode,
            Consistency level) {}

    private record Pending(Place place, Step<?> step, long startNanos, Promise<Object> result) {}

    private record Awaited(TableId table, Bytes prefix, Consistency level, Step<Boolean> step) {}

    private final GatewayNode node;
    private final Batcher<Lane, Pending> batcher;
    private final Map<Awaited, Set<Runnable>> listeners = new LinkedHashMap<>();

    StepRunner(GatewayNode node) {
        this.node = node;
        batcher = new Batcher<>(node.loop(), this::sizeOf, this::send);
    }

    private Batcher.Size sizeOf(Lane lane) {
        if (lane.mode == Step.Mode.QUERY)
            return new Batcher.Size(MAX_QUERIES, MAX_QUERIES, MAX_BYTES);
        long allowed =
                lane.user
                        .map(user ->
                                node.view().rateLimit(lane.tableName, user.name())
                                        / CALLS_PER_SECOND)
                        .orElse(Long.MAX_VALUE);
        return new Batcher.Size(Math.max(1, allowed), MAX_OTHER_STEPS, MAX_BYTES);
    }

    /// Fails with the step's [Rejection], or with a [RequestFailure]. Overload delays it for at
    /// most the usual deadline.
    @SuppressWarnings("unchecked")
    public <R> Promise<R> run(Place place, Step<R> step) {
        var pending = new Pending(place, step, node.loop().monotonicNanos(), new Promise<>());
        add(pending);
        return (Promise<R>) pending.result;
    }

    /// Runs the listener once the step's result may be true, or after some seconds. All listeners
    /// of an equal step share one query. Running the result withdraws the listener.
    public Runnable await(Place place, Step<Boolean> step, Runnable listener) {
        var key = new Awaited(place.table.id(), place.prefix, place.level, step);
        if (!listeners.containsKey(key)) {
            listeners.put(key, new LinkedHashSet<>());
            run(new Place(place.table, place.prefix, Optional.empty(), place.level), step)
                    .recover(
                            RuntimeException.class,
                            _ -> node.loop().pause(RETRY_DELAY).map(_ -> false))
                    .whenDone(_ ->
                            List.copyOf(Objects.requireNonNull(listeners.remove(key)))
                                    .forEach(Runnable::run));
        }
        Set<Runnable> its = Objects.requireNonNull(listeners.get(key));
        its.add(listener);
        return () -> its.remove(listener);
    }

    private void add(Pending pending) {
        Place place = pending.place;
        ShardId shard =
                node.view()
                        .shardOf(place.table.id(), place.prefix)
                        .map(ShardDescriptor::shard)
                        .orElse(ShardId.NONE);
        batcher.add(
                new Lane(
                        place.table.id(),
                        place.table.name(),
                        shard,
                        place.user,
                        StepCall.modeOf(pending.step),
                        place.level),
                pending,
                1,
                pending.step.bytes());
    }

    private void send(Lane lane, List<Pending> batch) {
        var call =
                new StepCall(
                        batch.stream()
                                .map(each -> new StepCall.Addressed(each.place.prefix, each.step))
                                .toList());
        Operation operation =
                lane.mode.writes()
                        ? new Command.Program(Requests.UNNUMBERED, call.call())
                        : new Query.Program(
                                call.call(), lane.mode == Step.Mode.WAIT ? WAIT_MILLIS : 0);
        lane.user
                .map(node::cluster)
                .orElseGet(node::cluster)
                .submit(lane.table, lane.level, operation)
                .map(done -> {
                    if (done.result() instanceof Result.ProgramOutput(Bytes output))
                        return call.answersIn(output);
                    throw new RequestFailure(new Outcome.Unknown("its answer was lost"));
                })
                .whenDone(
                        answers -> answered(lane, batch, answers), why -> failed(lane, batch, why));
    }

    private void answered(Lane lane, List<Pending> batch, List<StepCall.Answer> answers) {
        var hasRun = new BitSet();
        answers.forEach(answer -> hasRun.set(answer.position()));
        for (int i = hasRun.nextClearBit(0); i < batch.size(); i = hasRun.nextClearBit(i + 1)) {
            Pending left = batch.get(i);
            if (lane.mode == Step.Mode.WAIT && (answers.isEmpty() || isOverdue(left)))
                left.result.complete(false);
            else add(left);
        }
        for (StepCall.Answer answer : answers) {
            Promise<Object> result = batch.get(answer.position()).result;
            answer.result()
                    .ifPresentOrElse(
                            result::complete, () -> result.fail(answer.code().rejection()));
        }
    }

    private boolean isOverdue(Pending pending) {
        return node.loop().monotonicNanos() - pending.startNanos > Cluster.DEADLINE.toNanos();
    }

    private void failed(Lane lane, List<Pending> batch, RuntimeException why) {
        for (Pending each : batch) {
            if (Failures.is(why, ErrorCategory.TOO_LARGE) && batch.size() > 1)
                send(lane, List.of(each));
            else if (Failures.is(why, ErrorCategory.OVERLOADED)
                    && lane.mode != Step.Mode.WAIT
                    && !isOverdue(each)) node.loop().pause(RETRY_DELAY).whenDone(_ -> add(each));
            else each.result.fail(why);
        }
    }
}
