package io.capstan.client;

import io.capstan.client.attest.OfferCheck;
import io.capstan.core.attest.Attestation;
import io.capstan.core.attest.Roster;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The unfinished requests of a session: sends each one, repeats it under the same id until it is
/// answered or its deadline passes, follows redirects, falls back to weaker levels, and reports the
/// result.
///
/// Invariants
/// 1. Every request is finished exactly once, at its deadline at the latest.
/// 2. A command is reported as refused only if no attempt of it can have taken effect.
/// 3. Commands on one row take effect in the order in which they were submitted ([WriteOrder]).
final class PendingRequests {
    /// Redirects followed at once; then the session pauses, because the cluster is changing.
    private static final int MAX_REDIRECTS = 4;

    /// A node gives a request up this much before its deadline, at most, so that it can still
    /// report why.
    private static final long RETURN_TIME_NANOS = 250_000_000;

    private final Contacts contacts;
    private final DirectRoutes routes;
    private final FramePacker frames;
    private final InFlightWindow window;
    private final RetrySchedule schedule;
    private final Session session;
    private final ClusterClock clock;
    private final AttestedTables attested;
    private final WriteOrder order = new WriteOrder();
    private final Map<Long, PendingRequest> unfinished = new LinkedHashMap<>();
    private final List<RequestResult> results = new ArrayList<>();

    PendingRequests(
            Contacts contacts,
            DirectRoutes routes,
            FramePacker frames,
            InFlightWindow window,
            RetrySchedule schedule,
            Session session,
            ClusterClock clock,
            AttestedTables attested) {
        this.attested = attested;
        this.contacts = contacts;
        this.routes = routes;
        this.frames = frames;
        this.window = window;
        this.schedule = schedule;
        this.session = session;
        this.clock = clock;
    }

    /// The number of unfinished requests, waiting or in flight.
    int unfinished() {
        return unfinished.size();
    }

    /// Why no further one can wait here; empty where one can.
    Optional<Outcome.Refused> overload() {
        return window.overload(order.blocked());
    }

    /// A time that the nodes must know to be over before they see what is sent now.
    HybridTime expired() {
        return order.expired();
    }

    void start(PendingRequest pending, long now) {
        unfinished.put(pending.ticket, pending);
        if (order.start(pending)) window.enqueue(pending);
        schedule.scheduleDeadline(pending);
        sendWaiting(now);
    }

    /// Refuses a request without sending it.
    void refuse(long ticket, Consistency level, Outcome.Refused why) {
        results.add(new RequestResult(ticket, why, 0, level, NodeId.NONE, 0));
    }

    /// A frame with answers has arrived from this contact, sent at this Lamport time.
    void received(NodeId from, long lamport, List<FramePacker.RequestOutcome> answers, long now) {
        for (FramePacker.RequestOutcome answer : answers)
            window.of(answer.id())
                    .ifPresent(pending -> {
                        boolean current = pending.isCurrentAnswer(from, lamport);
                        if (attested.covers(pending))
                            offered(pending, from, current, answer.outcome(), now);
                        else answered(pending, from, current, answer.outcome(), now);
                    });
        sendWaiting(now);
    }

    /// Takes a frame's proofs. Call it before [#received] with the same frame.
    void proofsReceived(NodeId from, FramePacker.ReceivedFrame frame, long now) {
        for (Roster roster : frame.rosters())
            if (attested.rosterReceived(from, roster))
                for (PendingRequest pending : List.copyOf(unfinished.values()))
                    if (attested.covers(pending))
                        for (NodeId contact : List.copyOf(pending.offers().keySet()))
                            if (finishIfProven(pending, contact, now)) break;
        for (Attestation attestation : frame.attestations())
            window.of(attestation.id())
                    .filter(pending -> attested.covers(pending) && attested.hears(from))
                    .ifPresent(pending -> {
                        pending.offerOf(from).add(attestation);
                        finishIfProven(pending, from, now);
                    });
    }

    /// An answer about an attested table, which the contact may have made up.
    private void offered(
            PendingRequest pending, NodeId from, boolean current, Outcome outcome, long now) {
        if (!attested.hears(from)) return;
        pending.offerOf(from).claim(outcome);
        if (outcome instanceof Outcome.Done) {
            finishIfProven(pending, from, now);
        } else if (outcome instanceof Outcome.Refused refused) {
            refusalOffered(pending, from, current, refused, now);
        } else if (current) {
            if (outcome instanceof Outcome.Unknown unknown)
                pending.lastUnknown = Optional.of(unknown);
            pending.outcomeUnknown();
            contacts.failed(from);
            pause(pending, now);
        }
    }

    /// What is refused only for the moment may be carried out later, however many contacts refuse.
    private void refusalOffered(
            PendingRequest pending,
            NodeId from,
            boolean current,
            Outcome.Refused refused,
            long now) {
        boolean isMomentary = refused.code().retry() == ErrorCode.Retry.SAFE;
        if (isMomentary && current && !attested.trustsEachContact(pending))
            pending.outcomeUnknown();
        if (isMomentary || attested.isConfirmed(pending, refused)) {
            if (!isMomentary) pending.isRefusalInDoubt = false;
            refused(pending, from, current, refused, now);
        } else if (current) {
            pending.lastRefusal = Optional.of(refused);
            pending.isRefusalInDoubt = true;
            pending.failedCleanly();
            contacts.failed(from);
            attempt(pending, contacts.after(from), now);
        }
    }

    private boolean finishIfProven(PendingRequest pending, NodeId contact, long now) {
        OfferCheck.Proven proven = attested.proven(pending, contact, now).orElse(null);
        if (proven == null) return false;
        Optional<Outcome> whole = attested.complete(pending, proven, window);
        if (whole.isPresent()) answered(pending, contact, true, whole.get(), now);
        else schedule.scheduleDeadline(pending);
        return true;
    }

    /// A node refuses the connection without naming a request. The requests that wait for it
    /// remember the reason, and are sent elsewhere once the connection ends.
    void connectionRefused(NodeId contact, Outcome.Refused why) {
        for (PendingRequest pending : window.awaiting(contact))
            pending.lastRefusal = Optional.of(why);
    }

    /// The connection to a contact, or a link, was lost: its waiting requests are sent elsewhere.
    void connectionLost(NodeId contact, long now) {
        contacts.failed(contact);
        routes.failed(contact, now);
        for (PendingRequest pending : window.awaiting(contact)) {
            pending.outcomeUnknown();
            pause(pending, now);
        }
    }

    /// No connection to a contact could be made: its waiting requests never left.
    void notConnected(NodeId contact, long now) {
        contacts.failed(contact);
        routes.failed(contact, now);
        for (PendingRequest pending : window.awaiting(contact)) {
            pending.failedCleanly();
            pause(pending, now);
        }
    }

    /// `current`: whether the answer belongs to the open attempt.
    private void answered(
            PendingRequest pending, NodeId from, boolean current, Outcome outcome, long now) {
        if (pending.asksTime()) {
            correctStartTime(pending);
            return;
        }
        switch (outcome) {
            case Outcome.Done done when done.result() instanceof Result.NewestTimestamp ->
                    confirmStartTime(pending, done.stamp());
            case Outcome.Done done -> {
                if (!Session.ignores(pending.request)) session.observe(done, clock.newest());
                finish(pending, done, from, now);
            }
            case Outcome.Refused refused -> refused(pending, from, current, refused, now);
            case Outcome.Redirected redirected -> {
                if (current) redirected(pending, from, redirected, now);
            }
            // Sending the same id again finds out.
            case Outcome.Unknown unknown -> {
                pending.lastUnknown = Optional.of(unknown);
                if (!current) return;
                pending.outcomeUnknown();
                pause(pending, now);
            }
        }
    }

    private void refused(
            PendingRequest pending,
            NodeId from,
            boolean current,
            Outcome.Refused refused,
            long now) {
        if (current) pending.failedCleanly();
        if (hadWrongTime(pending, refused.code())) {
            correctStartTime(pending);
            return;
        }
        if (isLeftToContact(pending, from, current, refused.code())) {
            pending.lastRefusal = Optional.of(refused);
            if (current) attempt(pending, contacts.current(), now);
            return;
        }
        if (isLevelUnavailable(pending, current, refused.code())) {
            pending.lastRefusal = Optional.of(refused);
            fallBack(pending);
            return;
        }
        if (refused.code().retry() != ErrorCode.Retry.SAFE) {
            finish(pending, OutcomeRules.afterRefusal(pending, refused), from, now);
            return;
        }
        pending.lastRefusal = Optional.of(refused);
        if (!current) return;
        contacts.failed(from);
        pause(pending, now);
    }

    /// Whether the refusal is that of a direct attempt, and so not the last word: its node may be
    /// cut off or have an old catalog. One that leaves the outcome unknown must not be replaced.
    private static boolean isLeftToContact(
            PendingRequest pending, NodeId from, boolean current, ErrorCode code) {
        if (!from.equals(pending.directTo)) return false;
        return !OutcomeRules.isResultForgotten(code) && (pending.isDirect() || !current);
    }

    /// Whether the request was refused for a time that only the client's clock had, and no attempt
    /// of it can have an effect. The refusal's own frame has told the cluster's time.
    private boolean hadWrongTime(PendingRequest pending, ErrorCode code) {
        boolean ofTime =
                code == ErrorCode.EXPIRED
                        || code == ErrorCode.MALFORMED
                        || code == ErrorCode.CLOCK_AHEAD;
        return ofTime
                && !pending.isTimeCorrected()
                && clock.isWrong(pending.startTime(), pending.submittedNanos)
                && (pending.operation() instanceof Query || !pending.mayHaveTakenEffect());
    }

    /// Sends it as another request, which began when the cluster's clocks say it did.
    private void correctStartTime(PendingRequest pending) {
        window.remove(pending);
        HybridTime guess = pending.startTime();
        pending.correctStartTime(clock.at(pending.submittedNanos, guess.millis()));
        window.enqueueFirst(pending);
        schedule.scheduleDeadline(pending);
    }

    /// Whether the refusal means that this level is unavailable, and there is a weaker one.
    private static boolean isLevelUnavailable(
            PendingRequest pending, boolean current, ErrorCode code) {
        if (!pending.hasFallback()) return false;
        return code == ErrorCode.LEVEL_UNAVAILABLE
                || code == ErrorCode.HISTORY_LOST
                || (code == ErrorCode.LEVEL_UNPROVEN && current);
    }

    /// Asks at the next level, ahead of all waiting requests, because it has waited already. Late
    /// answers at the previous level are ignored.
    private void fallBack(PendingRequest pending) {
        window.remove(pending);
        pending.fallBack();
        window.enqueueFirst(pending);
        schedule.scheduleDeadline(pending);
    }

    /// The newest version of the rows is known, and nothing is written yet. The command is sent as
    /// a new request with a later start time, which every further attempt repeats. So it comes
    /// after all writes that preceded it, and no attempt can write it twice.
    private void confirmStartTime(PendingRequest pending, HybridTime newest) {
        window.remove(pending);
        pending.confirmStartTime(newest);
        window.enqueueFirst(pending);
        schedule.scheduleDeadline(pending);
    }

    private void redirected(PendingRequest pending, NodeId from, Outcome.Redirected to, long now) {
        pending.failedCleanly();
        Optional<NodeId> leader = contacts.ofNode(to.leader());
        boolean follow =
                leader.isPresent()
                        && !leader.get().equals(from)
                        && ++pending.redirects <= MAX_REDIRECTS;
        if (follow) attempt(pending, leader.get(), now);
        else pause(pending, now);
    }

    /// Time has passed: repeats requests that are due and ends those past their deadline.
    void elapsed(long now) {
        while (schedule.nextNanos() <= now) {
            PendingRequest pending = unfinished.get(schedule.nextTicket());
            if (pending == null) throw new IllegalStateException("a timer of a finished request");
            handleDue(pending, now);
        }
        sendWaiting(now);
    }

    /// Whether [#elapsed] would give up an attempt at this time.
    boolean givesUp(long now) {
        return schedule.due(now).stream()
                .map(unfinished::get)
                .anyMatch(pending -> pending != null && pending.awaiting);
    }

    private void handleDue(PendingRequest pending, long now) {
        boolean isSilent = pending.awaiting && routes.timedOut(pending, now);
        if (isSilent && pending.isDirect()) connectionLost(pending.contact, now);

        if (now >= pending.deadlineNanos) {
            finish(pending, OutcomeRules.atDeadline(pending), NodeId.NONE, now);
            return;
        }
        if (pending.awaiting) contacts.failed(pending.contact);
        if (now >= pending.levelDeadlineNanos) fallBack(pending);
        else attempt(pending, contacts.current(), now);
    }

    /// When [#elapsed] must be called next; `Long.MAX_VALUE` if it need not be.
    long nextTimerNanos() {
        return Math.min(schedule.nextNanos(), order.nextNanos());
    }

    private void sendWaiting(long now) {
        order.release(window.lowestAwaited(), now).forEach(window::enqueue);
        Optional<PendingRequest> next = window.next(session.token());
        while (next.isPresent()) {
            schedule.splitDeadline(next.get(), now);
            attempt(next.get(), contacts.current(), now);
            next = window.next(session.token());
        }
    }

    private void attempt(PendingRequest pending, NodeId contact, long now) {
        long left = pending.deadlineNanos - now;
        long use = left - Math.min(left / 16, RETURN_TIME_NANOS);
        boolean isAttested = attested.covers(pending);
        if (isAttested) attested.introduce(pending, contact);
        NodeId to = isAttested ? contact : routes.select(pending, contact, frames.cluster(), now);
        frames.add(
                to, pending.encoded, pending.request.trace(), use / 1_000_000, pending.hintTag());
        schedule.scheduleTimeout(pending, !to.equals(contact), now);
        pending.attemptStarted(to, frames.lamport());
    }

    private void pause(PendingRequest pending, long now) {
        schedule.schedulePause(pending, now);
        pending.pauses++;
        pending.redirects = 0;
    }

    /// Ends the requests that wait for a contact which none of them has reached.
    void refuseUnsent(NodeId contact, Outcome.Refused why, long now) {
        contacts.failed(contact);
        routes.failed(contact, now);
        for (PendingRequest pending : window.awaiting(contact)) {
            pending.failedCleanly();
            finish(pending, OutcomeRules.afterRefusal(pending, why), NodeId.NONE, now);
        }
        sendWaiting(now);
    }

    /// Ends all that is not finished.
    void close(long now) {
        for (PendingRequest pending : List.copyOf(unfinished.values()))
            finish(pending, OutcomeRules.atClose(pending), NodeId.NONE, now);
    }

    /// `contact`: the node that sent the answer.
    private void finish(PendingRequest pending, Outcome outcome, NodeId contact, long now) {
        schedule.cancel(pending);
        unfinished.remove(pending.ticket);
        if (pending.rowsToWaitFor == 0) window.remove(pending);
        order.end(pending, outcome instanceof Outcome.Unknown).forEach(window::enqueueFirst);
        results.add(
                new RequestResult(
                        pending.ticket,
                        window.ended(pending, outcome),
                        pending.attempts,
                        pending.level(),
                        contact,
                        now - pending.submittedNanos));
    }

    /// The requests finished since the last call, in that order.
    List<RequestResult> drainResults() {
        List<RequestResult> taken = List.copyOf(results);
        results.clear();
        return taken;
    }
}
