package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.storage.shard.PreparedParts;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Makes reads outside transactions wait for the prepared writes that their level must include:
/// such a write may already be committed and acknowledged.
final class PlainReads {
    private final ParticipantContext context;
    private final PreparedWaiters waiters;
    private final ProgramQueries programs;

    PlainReads(ParticipantContext context, PreparedWaiters waiters, ProgramQueries programs) {
        this.programs = programs;
        this.context = context;
        this.waiters = waiters;
    }

    void read(Request request, Query query, ReplicaEvidence evidence) {
        long untilNanos = context.now().monotonicNanos() + FeedPoll.waitNanos(query);
        read(request, query, evidence, timeToCover(request, query), untilNanos);
    }

    private void read(
            Request request,
            Query query,
            ReplicaEvidence evidence,
            HybridTime time,
            long untilNanos) {
        Optional<Attempt> blocker = writer(query, time);
        if (blocker.isPresent()) {
            waiters.add(
                    blocker.get(), request, () -> read(request, query, evidence, time, untilNanos));
            return;
        }

        boolean mayLackCommit =
                !(request.level() instanceof Consistency.Linearizable)
                        && writer(query, HybridTime.MAX).isPresent();
        ReplicaEvidence truthful =
                mayLackCommit
                        ? new ReplicaEvidence(
                                evidence.answered(), evidence.silent(), Optional.empty())
                        : evidence;
        if (query instanceof Query.Program program) {
            programs.run(
                    request,
                    program.call(),
                    truthful,
                    untilNanos,
                    () -> read(request, query, evidence, timeToCover(request, query), untilNanos));
            return;
        }
        NodeOutcome outcome = context.read(query);
        context.answer(
                request,
                outcome instanceof Outcome.Done done ? done.withEvidence(truthful) : outcome);
    }

    /// A linearizable read; null if it would wait or be refused.
    Outcome.@Nullable Done call(Query query) {
        if (writer(query, context.store().appliedStamp()).isPresent()) return null;
        return query instanceof Query.Program program
                ? programs.call(program.call())
                : context.doneInMemory(() -> context.read(query));
    }

    private HybridTime timeToCover(Request request, Query query) {
        if (query instanceof Query.Digest digest) return digest.at();
        return switch (request.level()) {
            case Consistency.Linearizable _ -> context.store().appliedStamp();
            case Consistency.Bounded bounded -> boundedTime(bounded.staleness());
            case Consistency.Causal _, Consistency.ReadYourWrites _, Consistency.MonotonicReads _ ->
                    request.token().latestTime();
            case Consistency.Eventual _ -> HybridTime.ZERO;
        };
    }

    /// A timestamp can be ahead of the true time by the width of the clock's interval.
    private HybridTime boundedTime(Duration staleness) {
        TimeInterval wall = context.now().wall();
        return HybridTime.ofMillis(
                Math.max(0, Participant.latestStampMillis(wall) - staleness.toMillis()));
    }

    private Optional<Attempt> writer(Query query, HybridTime time) {
        PreparedParts prepared = context.store().transactions().prepared();
        return switch (query) {
            case Query.Get get -> prepared.writerOf(get.keys(), time);
            case Query.Scan scan -> prepared.writerIn(scan.from(), scan.until(), time);
            case Query.Slice _ -> throw Invariant.violation("the node refuses slices here");
            case Query.Program(ProgramCall call, int _) ->
                    prepared.writerIn(call.keys().from(), call.keys().until(), time);
            case Query.Digest _, TransactionQuery _, FeedPoll _ ->
                    prepared.writerIn(Bytes.EMPTY, Bytes.EMPTY, time);
        };
    }
}
