package io.capstan.client;

import io.capstan.client.attest.OfferCheck;
import io.capstan.core.attest.Attestation;
import io.capstan.core.attest.Roster;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.RequestMarks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Sends a session's [OpenRequests] over a network: repeats each under the same id until it is
/// answered or its deadline passes, changes contacts, and follows redirects.
///
/// A retry that adds to the work of a living node needs the session's budget: after a refusal for
/// overload, and after a timeout. One that replaces a lost connection or a silent contact does not.
///
/// Invariant: a command is reported as refused only if no attempt of it can have taken effect.
final class PendingRequests {

    /// Redirects followed at once; then the session pauses, because the cluster is changing.
    private static final int MAX_REDIRECTS = 4;

    private final OpenRequests open;
    private final Contacts contacts;
    private final DirectRoutes routes;
    private final FramePacker frames;
    private final InFlightWindow window;
    private final Session session;
    private final ClusterClock clock;
    private final AttestedTables attested;

    /// Whether it retries as the first releases do: without a budget, and without marks.
    boolean isUnlimited;

    PendingRequests(
            OpenRequests open,
            Contacts contacts,
            DirectRoutes routes,
            FramePacker frames,
            ClusterClock clock,
            AttestedTables attested) {
        this.open = open;
        this.attested = attested;
        this.contacts = contacts;
        this.routes = routes;
        this.frames = frames;
        this.window = open.window;
        this.session = open.session;
        this.clock = clock;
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
                for (PendingRequest pending : open.all())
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
            PendingRequest pending, NodeId from, boolean current, NodeOutcome outcome, long now) {
        if (!attested.hears(from)) return;
        pending.offerOf(from).claim(outcome);
        if (outcome instanceof Outcome.Done) {
            finishIfProven(pending, from, now);
        } else if (outcome instanceof Refusal refused) {
            refusalOffered(pending, from, current, refused, now);
        } else if (current) {
            if (outcome instanceof Outcome.Unknown unknown)
                pending.lastUnknown = Optional.of(unknown);
            pending.outcomeUnknown();
            contacts.failed(from);
            open.pause(pending, now);
        }
    }

    /// What is refused only for the moment may be carried out later, however many contacts refuse.
    private void refusalOffered(
            PendingRequest pending, NodeId from, boolean current, Refusal refused, long now) {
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
        Optional<NodeOutcome> whole = attested.complete(pending, proven, window);
        if (whole.isPresent()) answered(pending, contact, true, whole.get(), now);
        else open.schedule.scheduleDeadline(pending);
        return true;
    }

    /// A node refuses the connection without naming a request. The requests that wait for it
    /// remember the reason, and are sent elsewhere once the connection ends.
    void connectionRefused(NodeId contact, Refusal why) {
        for (PendingRequest pending : window.awaiting(contact))
            pending.lastRefusal = Optional.of(why);
    }

    /// The connection to a contact, or a link, was lost: its waiting requests are sent elsewhere.
    void connectionLost(NodeId contact, long now) {
        contacts.failed(contact);
        routes.failed(contact, now);
        for (PendingRequest pending : window.awaiting(contact)) {
            pending.outcomeUnknown();
            open.pause(pending, now);
        }
    }

    /// No connection to a contact could be made: its waiting requests never left.
    void notConnected(NodeId contact, long now) {
        contacts.failed(contact);
        routes.failed(contact, now);
        for (PendingRequest pending : window.awaiting(contact)) {
            pending.failedCleanly();
            open.pause(pending, now);
        }
    }

    /// `current`: whether the answer belongs to the open attempt.
    private void answered(
            PendingRequest pending, NodeId from, boolean current, NodeOutcome outcome, long now) {
        if (pending.asksTime()) {
            correctStartTime(pending);
            return;
        }
        switch (outcome) {
            case Outcome.Done done when done.result() instanceof Result.NewestTimestamp ->
                    open.confirmStartTime(pending, done.stamp());
            case Outcome.Done done -> {
                if (!Session.ignores(pending.request))
                    session.observe(pending.request.table(), done, clock.newest());
                open.finish(pending, done, from, now);
            }
            case Refusal refused -> refused(pending, from, current, refused, now);
            case Outcome.Redirected redirected -> {
                if (current) redirected(pending, from, redirected, now);
            }
            // Sending the same id again finds out.
            case Outcome.Unknown unknown -> {
                pending.lastUnknown = Optional.of(unknown);
                if (!current) return;
                pending.outcomeUnknown();
                open.pause(pending, now);
            }
        }
    }

    private void refused(
            PendingRequest pending, NodeId from, boolean current, Refusal refused, long now) {
        if (current) pending.failedCleanly();
        if (hadWrongTime(pending, refused.code())) {
            correctStartTime(pending);
            return;
        }
        Optional<Duration> wait = retryAfter(pending, refused);
        if (current && wait.isPresent()) {
            // The node works, and is the right one: it stays the contact, or the known leader.
            pending.hint = null;
            open.shed(pending, from, refused, wait.get(), now);
            return;
        }
        if (isLeftToContact(pending, from, current, refused.code())) {
            pending.lastRefusal = Optional.of(refused);
            if (current) attempt(pending, contacts.current(), now);
            return;
        }
        if (open.settles(pending, from, current, refused, now) || !current) return;
        contacts.failed(from);
        open.pause(pending, now);
    }

    /// A contact that may lie must not keep a request from the others in this way.
    private Optional<Duration> retryAfter(PendingRequest pending, Refusal refused) {
        return isUnlimited || attested.covers(pending) ? Optional.empty() : refused.retryAfter();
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
        HybridTime begun = clock.at(pending.submittedNanos, pending.startTime().millis());
        open.sendAsNew(pending, () -> pending.correctStartTime(begun));
    }

    private void redirected(PendingRequest pending, NodeId from, Outcome.Redirected to, long now) {
        pending.failedCleanly();
        Optional<NodeId> leader = contacts.ofNode(to.leader());
        boolean follow =
                leader.isPresent()
                        && !leader.get().equals(from)
                        && ++pending.redirects <= MAX_REDIRECTS;
        if (follow) attempt(pending, leader.get(), now);
        else open.pause(pending, now);
    }

    /// Time has passed: repeats requests that are due and ends those past their deadline.
    void elapsed(long now) {
        for (PendingRequest due = open.nextDue(now); due != null; due = open.nextDue(now))
            handleDue(due, now);
        sendWaiting(now);
    }

    private void handleDue(PendingRequest pending, long now) {
        boolean isSilent = pending.awaiting && routes.timedOut(pending, now);
        if (isSilent && pending.isDirect()) connectionLost(pending.contact, now);
        if (now >= pending.deadlineNanos) {
            open.finish(pending, OutcomeRules.atDeadline(pending), NodeId.NONE, now);
            return;
        }
        if (pending.awaiting) contacts.failed(pending.contact);
        if (now >= pending.levelDeadlineNanos) open.fallBack(pending);
        else if (mayRetry(pending, now)) attempt(pending, contacts.current(), now);
        else open.schedule.scheduleTimeout(pending, false, now);
    }

    /// Without a token the attempt stays open: its answer may still come.
    private boolean mayRetry(PendingRequest pending, long now) {
        return !pending.awaiting
                || isUnlimited
                || contacts.canReplaceSilent(pending.contact, pending.attemptLamport())
                || open.budget.allowsRetryAfterSilence(now);
    }

    void sendWaiting(long now) {
        open.sendWaiting(now, pending -> attempt(pending, contacts.current(), now));
    }

    private void attempt(PendingRequest pending, NodeId contact, long now) {
        boolean isAttested = attested.covers(pending);
        if (isAttested) attested.introduce(pending, contact);
        NodeId to = isAttested ? contact : routes.select(pending, contact, frames.cluster(), now);
        frames.add(to, pending, marks(pending), OpenRequests.millisForNode(pending, now));
        open.schedule.scheduleTimeout(pending, !to.equals(contact), now);
        pending.attemptStarted(to, frames.lamport());
    }

    private RequestMarks marks(PendingRequest pending) {
        if (isUnlimited) return RequestMarks.NONE;
        return new RequestMarks(true, pending.requester.isBackground(), pending.levelAttempts > 0);
    }

    /// Ends the requests that wait for a contact which none of them has reached.
    void refuseUnsent(NodeId contact, Refusal why, long now) {
        contacts.failed(contact);
        routes.failed(contact, now);
        for (PendingRequest pending : window.awaiting(contact)) {
            pending.failedCleanly();
            open.finish(pending, OutcomeRules.afterRefusal(pending, why), NodeId.NONE, now);
        }
        sendWaiting(now);
    }
}
