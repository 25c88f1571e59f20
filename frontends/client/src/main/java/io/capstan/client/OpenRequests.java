package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.overload.RetryBudget;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.WaitPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The unfinished requests of a session, whichever way they travel: their numbers, their order,
/// their timers, the budget for their retries, and their results.
///
/// Invariants
/// 1. Every request is finished exactly once.
/// 2. Commands on one row take effect in the order in which they were submitted ([WriteOrder]).
final class OpenRequests {

    /// A node gives a request up this much before its deadline, at most, so that it can still
    /// report why.
    private static final long RETURN_TIME_NANOS = 250_000_000;

    /// Retries after silence: a full window can try two more nodes.
    private static final int RESERVED_RETRIES = 2 * ClientOptions.WINDOW;

    /// This many refusals for overload in a row are retried.
    private static final int RETRIES_AFTER_REFUSALS = 32;

    private static final int RETRIES_PER_SECOND = 10;

    final InFlightWindow window;
    final RetrySchedule schedule;
    final Session session = new Session();
    final RetryBudget budget =
            new RetryBudget(
                    RESERVED_RETRIES + RETRIES_AFTER_REFUSALS,
                    RESERVED_RETRIES,
                    RETRIES_PER_SECOND);

    final ReplacedTables replaced = new ReplacedTables();

    private final Backlog backlog = new Backlog();
    private final WriteOrder order = new WriteOrder();
    private final Map<Long, PendingRequest> unfinished = new LinkedHashMap<>();
    private final List<FinishedRequest> results = new ArrayList<>();
    private long lastTicket;

    /// See [PortSession#share].
    boolean isShared;

    OpenRequests(NodeId endpoint, ClientId id, ClientOptions options, Randomness random) {
        window = new InFlightWindow(endpoint, id, options, session);
        schedule = new RetrySchedule(options, random);
    }

    /// Takes a request in, to be sent by [#sendWaiting], or refuses it. Returns its ticket.
    long start(
            ClientRequest request,
            Requester requester,
            HybridTime begun,
            boolean asksTime,
            long now) {
        long ticket = ++lastTicket;
        Optional<Refusal> objection =
                SessionRequestCheck.validate(request)
                        .or(() -> window.overload(request, order.blocked()))
                        .or(() ->
                                backlog.refusal(
                                        request, requester, window.waitingWith(request), now));
        if (objection.isPresent()) {
            Consistency level =
                    request.levels().isEmpty() ? Consistency.EVENTUAL : request.levels().getFirst();
            results.add(new FinishedRequest(ticket, objection.get(), 0, level, NodeId.NONE, 0));
            return ticket;
        }
        long deadline = now + request.deadline().toNanos();
        PendingRequest pending =
                new PendingRequest(
                        ticket, request, new LevelChoice(request.levels()), begun, now, deadline);
        pending.requester = requester;
        pending.token = session.substitute;
        if (asksTime) pending.askTime();
        add(pending);
        return ticket;
    }

    private void add(PendingRequest pending) {
        unfinished.put(pending.ticket, pending);
        pending.orderedIn =
                isShared ? List.of() : replaced.withPredecessors(pending.request.table());
        if (order.start(pending)) window.enqueue(pending);
        schedule.scheduleDeadline(pending);
    }

    /// See [ClientCore#wouldOvertake].
    boolean wouldOvertake(ClientRequest step, long ticket) {
        if (order.isEmpty()) return false;
        if (step.ask() instanceof CommitRequest commit)
            return commit.tables().stream()
                    .anyMatch(part ->
                            order.isWriting(
                                    replaced.withPredecessors(part.table()),
                                    part.rows().writes().stream().map(Mutation::key).toList(),
                                    ticket));
        return step.ask() instanceof TransactionQuery.Read read
                && read.lock().filter(lock -> lock.policy() == WaitPolicy.WAIT).isPresent()
                && read.target() instanceof RowsToRead.Keys(List<Bytes> keys)
                && order.isWriting(replaced.withPredecessors(step.table()), keys, ticket);
    }

    int size() {
        return unfinished.size();
    }

    List<PendingRequest> all() {
        return List.copyOf(unfinished.values());
    }

    /// A time that the nodes must know to be over before they see what is sent now.
    HybridTime seen() {
        return HybridTime.max(session.token().seen(), order.expired());
    }

    /// How long the node may work on an attempt that leaves now.
    static long millisForNode(PendingRequest pending, long now) {
        long left = pending.deadlineNanos - now;
        return Math.max(1, (left - Math.min(left / 16, RETURN_TIME_NANOS)) / 1_000_000);
    }

    /// Numbers the requests whose turn has come, and passes them to `attempt`.
    void sendWaiting(long now, Consumer<PendingRequest> attempt) {
        followCopies(now);
        order.release(window.lowestAwaited(), now).forEach(window::enqueue);
        Optional<PendingRequest> next = window.next();
        while (next.isPresent()) {
            if (backlog.sends(next.get(), window.waitingWith(next.get().request), now)) {
                schedule.splitDeadline(next.get(), now);
                attempt.accept(next.get());
            } else {
                finish(next.get(), Backlog.REFUSAL, NodeId.NONE, now);
            }
            next = window.next();
        }
    }

    /// Lets the requests go on that have met a replaced table, and looks up its successor.
    private void followCopies(long now) {
        for (ReplacedTables.Released each : replaced.release()) {
            each.successor().ifPresent(each.request()::moveTo);
            // Its own token may name only shards of the replaced table.
            SessionToken own = each.request().token;
            if (own != null)
                each.request().token =
                        own.equals(Session.ofItsTable()) ? null : own.merge(session.token());
            if (each.successor().isPresent()) window.enqueue(each.request());
            else finish(each.request(), each.outcome(), NodeId.NONE, now);
        }
        replaced.nextLookup(now).ifPresent(this::add);
    }

    long nextTimerNanos() {
        return Math.min(schedule.nextNanos(), order.nextNanos());
    }

    /// The request whose timer is due next; null if none is due by now.
    @Nullable PendingRequest nextDue(long now) {
        if (schedule.nextNanos() > now) return null;
        return Objects.requireNonNull(
                unfinished.get(schedule.nextTicket()), "a timer of a finished request");
    }

    /// Whether the timer of an open attempt is due by now.
    boolean hasAttemptDue(long now) {
        return schedule.due(now).stream()
                .map(unfinished::get)
                .anyMatch(pending -> pending != null && pending.awaiting);
    }

    /// Deals with a refusal that leads to a weaker level or ends the request. Returns false if the
    /// same request may be sent again. `current`: whether it answers the open attempt.
    boolean settles(
            PendingRequest pending, NodeId from, boolean current, Refusal refused, long now) {
        if (refused.reason() == Refusal.Reason.TABLE_REPLACED && replaced.add(pending, refused)) {
            pending.lastRefusal = Optional.of(refused);
            window.remove(pending);
            pending.moveTo(pending.request.table());
            schedule.scheduleDeadline(pending);
            return true;
        }
        if (isLevelUnavailable(pending, current, refused.code())) {
            pending.lastRefusal = Optional.of(refused);
            fallBack(pending);
            return true;
        }
        if (refused.code().retry() != ErrorCode.Retry.SAFE || givesUp(pending, refused)) {
            finish(pending, OutcomeRules.afterRefusal(pending, refused), from, now);
            return true;
        }
        pending.lastRefusal = Optional.of(refused);
        return false;
    }

    /// A write that may have taken effect then ends with an unknown outcome.
    private boolean givesUp(PendingRequest pending, Refusal refused) {
        return !session.waitsForAbsentNodes
                && refused.reason() == Refusal.Reason.NODES_ABSENT
                && !pending.hasFallback()
                && !pending.requester.isBackground();
    }

    /// Whether the refusal means that this level is unavailable, and there is a weaker one.
    private static boolean isLevelUnavailable(
            PendingRequest pending, boolean current, ErrorCode code) {
        if (!pending.hasFallback()) return false;
        return code == ErrorCode.LEVEL_UNAVAILABLE
                || code == ErrorCode.HISTORY_LOST
                || (code == ErrorCode.LEVEL_UNPROVEN && current);
    }

    /// The open attempt was refused for overload. The request is sent again after `wait`, or its
    /// program gets the refusal at once. A command that may have taken effect always goes on,
    /// because only the same id can find that out.
    void shed(PendingRequest pending, NodeId from, Refusal refused, Duration wait, long now) {
        pending.lastRefusal = Optional.of(refused);
        boolean isUncertain =
                !(pending.operation() instanceof Query) && pending.mayHaveTakenEffect();
        boolean hasTime = now + wait.toNanos() < pending.deadlineNanos;
        if (isUncertain
                || (hasTime
                        && (pending.requester.isBackground()
                                || budget.allowsRetryAfterRefusal(now)))) {
            schedule.scheduleRetryAfter(pending, wait, now);
            pending.pauses++;
        } else {
            finish(pending, refused, from, now);
        }
    }

    void pause(PendingRequest pending, long now) {
        schedule.schedulePause(pending, now);
        pending.pauses++;
        pending.redirects = 0;
    }

    /// Asks at the next level. Late answers at the previous level are ignored.
    void fallBack(PendingRequest pending) {
        sendAsNew(pending, pending::fallBack);
    }

    /// The newest version of the rows is known, and nothing is written yet. The command is sent as
    /// a new request with a later start time, which every further attempt repeats. So it comes
    /// after all writes that preceded it, and no attempt can write it twice.
    void confirmStartTime(PendingRequest pending, HybridTime newest) {
        sendAsNew(pending, () -> pending.confirmStartTime(newest));
    }

    /// After `change` it gets a new number, ahead of all waiting requests: it has waited already.
    void sendAsNew(PendingRequest pending, Runnable change) {
        window.remove(pending);
        change.run();
        window.enqueueFirst(pending);
        schedule.scheduleDeadline(pending);
    }

    /// Ends all that is not finished.
    void close(long now) {
        for (PendingRequest pending : all())
            finish(pending, OutcomeRules.atClose(pending), NodeId.NONE, now);
    }

    /// `contact`: the node that sent the answer.
    void finish(PendingRequest pending, NodeOutcome outcome, NodeId contact, long now) {
        if (outcome instanceof Outcome.Done) budget.succeeded();
        if (pending.number == 0) backlog.expired(now);
        schedule.cancel(pending);
        unfinished.remove(pending.ticket);
        if (pending.rowsToWaitFor == 0) window.remove(pending);
        order.end(pending, outcome instanceof Outcome.Unknown).forEach(window::enqueueFirst);
        replaced.remove(pending);
        if (pending.ticket == ReplacedTables.LOOKUP) {
            replaced.lookedUp(outcome);
            return;
        }
        results.add(
                new FinishedRequest(
                        pending.ticket,
                        window.ended(pending, outcome),
                        pending.attempts,
                        pending.level(),
                        contact,
                        now - pending.submittedNanos));
    }

    /// The requests finished since the last call, in that order.
    List<FinishedRequest> drainResults() {
        List<FinishedRequest> taken = List.copyOf(results);
        results.clear();
        return taken;
    }
}
