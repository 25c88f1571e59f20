package io.capstan.transaction.participant;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.kernel.program.ProgramRun;
import io.capstan.storage.shard.ProgramJob;
import io.capstan.storage.shard.ShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs the queries that carry a shard program, once their level allows it: on the loop if they are
/// short and their rows are in memory, else on a reader thread. It holds back those that wait for
/// an output.
///
/// A query that waits is run again on a later state of the same replica. That state still includes
/// all that its level had to include, so the level needs no second proof.
final class ProgramQueries {
    /// Each runs again after every batch. A further query that would wait is refused with
    /// `CAP-1103`.
    private static final int MAX_WAITING = 1_024;

    /// `again` begins the read anew; `index` is the applied index at which the output was empty.
    private record Waiting(Request request, long index, long untilNanos, Runnable again) {}

    private record SharedRun(ProgramCall call, Optional<ProgramRun> run) {}

    private final ParticipantContext context;
    private final List<Waiting> waiting = new ArrayList<>();
    private boolean isRepeating;

    /// The gateways of all nodes wait with the same call, so they share a run on the same state.
    private @Nullable SharedRun lastRepeated;

    ProgramQueries(ParticipantContext context) {
        this.context = context;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void run(
            Request request,
            ProgramCall call,
            ReplicaEvidence evidence,
            long untilNanos,
            Runnable again) {
        ShardStore store = context.store();
        Optional<NodeOutcome> refusal = store.programs().refusal(call, context.programs());
        if (refusal.isPresent()) {
            context.answer(request, refusal.get());
            return;
        }
        Outcome.Done granted =
                context.done(Result.WRITTEN, store.appliedStamp()).withEvidence(evidence);
        var query = new Waiting(request, store.appliedIndex(), untilNanos, again);
        Optional<Optional<ProgramRun>> inMemory =
                context.mayFetch() && !store.hasPending()
                        ? store.rows().coldReads().inMemory(() -> runShort(call))
                        : Optional.of(runShort(call));
        inMemory.flatMap(run -> run)
                .ifPresentOrElse(
                        run -> ended(query, call, granted, run),
                        () -> start(query, call, granted, inMemory.isEmpty()));
    }

    /// Null unless the program is short, has its rows in memory, and succeeds.
    Outcome.@Nullable Done call(ProgramCall call) {
        ShardStore store = context.store();
        if (store.programs().refusal(call, context.programs()).isPresent()) return null;
        Optional<ProgramRun> run =
                store.rows().coldReads().inMemory(() -> runShort(call)).flatMap(any -> any);
        return run.orElse(null) instanceof ProgramRun.Returned returned
                ? context.done(new Result.ProgramOutput(returned.output()), store.appliedStamp())
                : null;
    }

    private Optional<ProgramRun> runShort(ProgramCall call) {
        if (lastRepeated != null && lastRepeated.call().equals(call)) return lastRepeated.run();
        Optional<ProgramRun> run =
                context.store()
                        .programs()
                        .runShort(call, context.programs(), context.now().hybrid());
        if (isRepeating) lastRepeated = new SharedRun(call, run);
        return run;
    }

    private void start(Waiting query, ProgramCall call, Outcome.Done granted, boolean needsDisk) {
        if (context.store().hasPending())
            refuse(query, ErrorCode.DISK_STALLED, "has a store that is behind");
        else if (!context.canStartRead())
            refuse(query, ErrorCode.OVERLOADED, "has too many long reads");
        else {
            ProgramJob job =
                    context.store()
                            .programs()
                            .job(call, context.programs(), context.now().hybrid());
            if (needsDisk) job.expectDisk();
            context.startRead(
                    job,
                    _ ->
                            job.result()
                                    .ifPresentOrElse(
                                            run -> ended(query, call, granted, run),
                                            () ->
                                                    refuse(
                                                            query,
                                                            ErrorCode.DISK_STALLED,
                                                            "could not read its store")));
        }
    }

    private void ended(Waiting query, ProgramCall call, Outcome.Done granted, ProgramRun run) {
        switch (run) {
            case ProgramRun.Failed failed ->
                    context.answer(query.request(), failed.refusal(call.kind()));
            case ProgramRun.Returned returned -> {
                if (returned.output().isEmpty() && !isOver(query)) hold(query);
                else
                    context.answer(
                            query.request(),
                            granted.withResult(new Result.ProgramOutput(returned.output())));
            }
        }
    }

    private void hold(Waiting query) {
        if (waiting.size() >= MAX_WAITING) {
            refuse(query, ErrorCode.OVERLOADED, "has too many waiting queries");
            return;
        }
        waiting.add(query);
        context.requestTicks();
    }

    private void refuse(Waiting query, ErrorCode code, String why) {
        context.answer(
                query.request(),
                new Refusal(code, "shard " + context.store().shard() + " " + why + "; try again"));
    }

    private boolean isOver(Waiting query) {
        return query.untilNanos() <= context.now().monotonicNanos();
    }

    /// Linearizable queries move to the next leader, instead of waiting where nothing may change.
    void leaderLost() {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        for (Waiting query : all)
            if (query.request().level() instanceof Consistency.Linearizable)
                refuse(query, ErrorCode.NO_LEADER, "has lost its leader");
            else waiting.add(query);
    }

    /// Runs the queries again whose state has changed or whose time is over.
    void repeatDue() {
        if (waiting.isEmpty()) return;
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        isRepeating = true;
        for (Waiting query : all) {
            if (!context.isAwaited(query.request())) continue;
            if (query.index() != context.store().appliedIndex() || isOver(query))
                query.again().run();
            else waiting.add(query);
        }
        isRepeating = false;
        lastRepeated = null;
    }
}
