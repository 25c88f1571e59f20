package io.capstan.node.replica;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.CurrentTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// Holds back the answers to plain requests of a shard with a log that depend on time.
///
/// 1. Rows expire by the stamps of the log. A linearizable read that finds a row which has expired
///    by the clock has the log advanced, and reads again. So a wrong clock cannot make reads and
///    conditions disagree. Weaker reads leave the row out at once.
/// 2. With `commit_wait=on`, an answer waits until the timestamps that it reveals have passed.
///
/// The requests stay in [WaitingRequests], which limits their number.
public final class DelayedAnswers {
    /// What it needs from the node.
    public interface Context {
        CurrentTime now();

        /// Asks the shard's leader for an entry without effect. The request may be lost.
        void appendEmptyEntry();

        void requestTicks();
    }

    /// After this time an empty entry is requested again.
    private static final long RETRY_MILLIS = 200;

    private record DelayedRead(RequestId id, HybridTime expiry, ReplicaEvidence evidence) {}

    private record DelayedOutcome(RequestId id, HybridTime stamp, NodeOutcome outcome) {}

    private final ReplicaSlot<?> slot;
    private final Context context;
    private final List<DelayedRead> reads = new ArrayList<>();
    private final PriorityQueue<DelayedOutcome> outcomes =
            new PriorityQueue<>(Comparator.comparing(DelayedOutcome::stamp));
    private HybridTime lastRequested = HybridTime.ZERO;

    DelayedAnswers(ReplicaSlot<?> slot, Context context) {
        this.slot = slot;
        this.context = context;
    }

    /// Whether the outcome must pass through [#answer].
    boolean concerns(Outcome.Done done) {
        return slot.policy.commitWait()
                || (!slot.store.mergesConcurrentWrites()
                        && !lastPassedExpiry(done).equals(HybridTime.ZERO));
    }

    void answer(
            WaitingRequests.WaitingRequest entry,
            Outcome.Done done,
            ReplicaSlot.OutcomeReceiver receiver) {
        Request request = entry.request;
        HybridTime expiry = lastPassedExpiry(done);
        // A read waits only once, so that rows which keep expiring cannot starve it.
        if (expiry.equals(HybridTime.ZERO) || entry.waitedForExpiry || hasOwnStamp(request)) {
            sendAfterCommitWait(request, done, receiver);
            return;
        }
        advanceLogTo(expiry);
        if (request.level() instanceof Consistency.Linearizable) {
            entry.waitedForExpiry = true;
            reads.add(new DelayedRead(request.id(), expiry, done.evidence()));
            context.requestTicks();
        } else {
            slot.send(request.id(), withoutExpired(done, expiry), receiver);
        }
    }

    /// Replicas that may lie order a read through the log, which advances it. Their answers would
    /// differ if each waited by its own clock.
    private boolean hasOwnStamp(Request read) {
        return slot.tableProtocol().has(Trait.BYZANTINE)
                && read.level() instanceof Consistency.Linearizable;
    }

    private HybridTime lastPassedExpiry(Outcome.Done done) {
        HybridTime last = HybridTime.ZERO;
        if (done.result() instanceof Result.Rows found)
            for (Row row : found.rows())
                if (row.isExpiredAt(context.now().hybrid()))
                    last = HybridTime.max(last, row.expiry());
        return last;
    }

    private static NodeOutcome withoutExpired(Outcome.Done done, HybridTime time) {
        Result.Rows found = (Result.Rows) done.result();
        List<Row> live = found.rows().stream().filter(row -> !row.isExpiredAt(time)).toList();
        return done.withResult(new Result.Rows(live, found.continuation()));
    }

    /// Tries to get an entry into the log whose stamp is not before this time, which has passed.
    void advanceLogTo(HybridTime time) {
        HybridTime now = context.now().hybrid();
        boolean isUnderWay =
                !time.isAfter(lastRequested) && lastRequested.plusMillis(RETRY_MILLIS).isAfter(now);
        if (isUnderWay || !time.isAfter(slot.store.appliedStamp())) return;
        lastRequested = now;
        context.appendEmptyEntry();
    }

    private void sendAfterCommitWait(
            Request request, Outcome.Done done, ReplicaSlot.OutcomeReceiver receiver) {
        HybridTime stamp =
                slot.policy.commitWait() ? revealedStamp(request, done) : HybridTime.ZERO;
        if (hasPassed(stamp)) {
            slot.send(request.id(), done, receiver);
        } else {
            outcomes.add(new DelayedOutcome(request.id(), stamp, done));
            context.requestTicks();
        }
    }

    /// Transactions wait at their coordinator. A missing row may have been deleted by the last
    /// entry.
    private HybridTime revealedStamp(Request request, Outcome.Done done) {
        if (request.operation().isTransactional()) return HybridTime.ZERO;
        if (request.operation() instanceof Command
                || request.operation() instanceof FeedPoll
                || request.operation() instanceof Query.Program) return done.stamp();
        if (!(request.level() instanceof Consistency.Linearizable)
                || !(done.result() instanceof Result.Rows found)) return HybridTime.ZERO;
        boolean foundAll =
                request.operation() instanceof Query.Get get
                        && get.keys().size() == found.rows().size();
        return foundAll ? done.stamp() : slot.store.appliedStamp();
    }

    private boolean hasPassed(HybridTime stamp) {
        return context.now().wall().isAfter(stamp.millis());
    }

    /// Repeats the reads whose expiry the log has reached.
    void repeatDueReads(ReplicaSlot.OutcomeReceiver receiver) {
        if (reads.isEmpty()) return;
        List<DelayedRead> all = List.copyOf(reads);
        reads.clear();
        for (DelayedRead read : all) {
            if (!read.expiry().isAfter(slot.store.appliedStamp()))
                slot.answerQuery(read.id(), read.evidence(), receiver);
            else if (slot.waiting.contains(read.id())) reads.add(read);
        }
    }

    /// Time has passed. Returns whether further ticks are needed.
    public boolean tick(ReplicaSlot.OutcomeReceiver receiver) {
        while (!outcomes.isEmpty() && hasPassed(outcomes.element().stamp())) {
            DelayedOutcome due = outcomes.remove();
            slot.send(due.id(), due.outcome(), receiver);
        }
        reads.removeIf(read -> !slot.waiting.contains(read.id()));
        if (!reads.isEmpty()) advanceLogTo(reads.getFirst().expiry());
        return !reads.isEmpty() || !outcomes.isEmpty();
    }
}
