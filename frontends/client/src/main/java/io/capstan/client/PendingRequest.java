package io.capstan.client;

import io.capstan.client.attest.Offer;
import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.scan.MultiShardScan;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.LeaderHint;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One request of the session that is not finished yet, and its progress.
///
/// It waits without a number. Its first sending assigns one, together with the encoded request that
/// every later attempt repeats byte for byte. At a weaker level it becomes another request, and so
/// does a command whose start time is confirmed: it waits again, and its next sending assigns a new
/// number.
///
/// Invariant: while `mayHaveWritten` is not set, every attempt under its number, except the open
/// one, certainly had no effect.
final class PendingRequest {
    final long ticket;

    /// Changes only when an attested scan goes on in the next shard, or a copy replaces its table.
    ClientRequest request;

    final LevelChoice levels;
    private HybridTime startTime;
    final long submittedNanos;
    final long deadlineNanos;

    /// The index of the current level.
    private int levelIndex;

    /// The newest version of its rows, reported after it began; zero until then.
    private HybridTime newestVersion = HybridTime.ZERO;

    private boolean startTimeConfirmed;

    /// Whether it only asks what time the cluster has; it cannot have an effect before it knows.
    private boolean asksTime;

    private boolean timeCorrected;

    /// How many of its rows have an earlier command that is not over ([WriteOrder]).
    int rowsToWaitFor;

    /// The tables in which it keeps its place among the commands on its rows.
    List<TableId> orderedIn;

    /// Until when it asks at this level; the deadline if there is no weaker one.
    long levelDeadlineNanos;

    /// 0 until first sent at this level.
    long number;

    /// The lane that it waits in or was sent through, if any, and its place there.
    @Nullable Lane lane;

    long place;

    /// What it counts against the limits of its lane.
    long bytesInLane;

    /// The request as it is sent under its number, and its bytes once a frame has needed them.
    private @Nullable Request numbered;

    Bytes encoded = Bytes.EMPTY;

    Requester requester = Requester.FOREGROUND;

    /// What it carries in place of the session's token, if anything.
    @Nullable SessionToken token;

    /// How often it was sent, at all levels together.
    int attempts;

    /// How often it was sent at this level.
    int levelAttempts;

    /// Redirects followed since the last pause.
    int redirects;

    int pauses;

    /// Whether an attempt is open: it was sent to `contact`, which has not answered yet.
    boolean awaiting;

    NodeId contact = NodeId.NONE;

    /// Where the first attempt under its number went past the contact ([DirectRoutes]); none if it
    /// did not.
    NodeId directTo = NodeId.NONE;

    /// The hint that the session had for its key at the last attempt.
    @Nullable LeaderHint hint;

    boolean wantsHint;

    /// The session's Lamport time when the open attempt was sent; its answer has a later one.
    private long attemptLamport;

    private boolean mayHaveWritten;

    /// What each contact has sent under its number, if its table is attested ([AttestedTables]).
    private @Nullable Map<NodeId, Offer> offers;

    /// The pages so far of an attested scan.
    @Nullable MultiShardScan scan;

    /// Whether a contact that may lie has refused it, and too few others have confirmed that.
    boolean isRefusalInDoubt;

    long nextTimerNanos;
    Optional<Refusal> lastRefusal = Optional.empty();
    Optional<Outcome.Unknown> lastUnknown = Optional.empty();

    PendingRequest(
            long ticket,
            ClientRequest request,
            LevelChoice levels,
            HybridTime startTime,
            long submittedNanos,
            long deadlineNanos) {
        this.ticket = ticket;
        this.request = request;
        orderedIn = List.of(request.table());
        this.levels = levels;
        this.startTime = startTime;
        this.submittedNanos = submittedNanos;
        this.deadlineNanos = deadlineNanos;
        this.levelDeadlineNanos = deadlineNanos;
        this.nextTimerNanos = deadlineNanos;
    }

    Operation operation() {
        return request.ask();
    }

    /// From now on every attempt repeats this request.
    void number(Request sent) {
        numbered = sent;
    }

    Request numbered() {
        return Objects.requireNonNull(numbered, "the request has no number");
    }

    Map<NodeId, Offer> offers() {
        if (offers == null) offers = new TreeMap<>();
        return offers;
    }

    Offer offerOf(NodeId whom) {
        return offers().computeIfAbsent(whom, unused -> new Offer());
    }

    /// From now on it asks this shard for the next page, as a request that was never sent.
    void continueScan(ShardId shard, Query.Scan page) {
        request =
                new ClientRequest(
                        request.table(),
                        shard,
                        request.levels(),
                        request.replicaCount(),
                        page,
                        request.trace(),
                        request.deadline());
        startOver();
    }

    /// From now on it asks this table, as a request that was never sent.
    void moveTo(TableId table) {
        request =
                new ClientRequest(
                        table,
                        request.shard(),
                        request.levels(),
                        request.replicaCount(),
                        request.ask(),
                        request.trace(),
                        request.deadline());
        levelDeadlineNanos = deadlineNanos;
        startTimeConfirmed = false;
        startOver();
    }

    /// When it began, later than everything known to precede it.
    HybridTime startTime() {
        return startTimeConfirmed ? HybridTime.max(startTime, newestVersion.next()) : startTime;
    }

    /// The cluster's time is not known: it asks for that first.
    void askTime() {
        asksTime = true;
    }

    boolean asksTime() {
        return asksTime;
    }

    /// Whether it had its start corrected once; nobody's clock is wrong twice.
    boolean isTimeCorrected() {
        return timeCorrected;
    }

    /// The cluster's time when it was submitted has become known. From now on it is another
    /// request, which began then.
    void correctStartTime(HybridTime begun) {
        startTime = begun;
        timeCorrected = true;
        if (asksTime) attempts = 0;
        asksTime = false;
        startOver();
    }

    /// Whether the versions that precede it are known.
    boolean isStartTimeConfirmed() {
        return startTimeConfirmed;
    }

    /// After this time on the cluster's clocks it is no longer carried out.
    HybridTime expiry() {
        return startTime.plusMillis(request.deadline().toMillis());
    }

    Consistency level() {
        return levels.levels().get(levelIndex);
    }

    boolean wasSent() {
        return attempts > 0;
    }

    /// An attempt is sent; one that is still open counts as unknown.
    void attemptStarted(NodeId whom, long lamport) {
        outcomeUnknown();
        attempts++;
        levelAttempts++;
        contact = whom;
        awaiting = true;
        attemptLamport = lamport;
    }

    long attemptLamport() {
        return attemptLamport;
    }

    /// Whether its last attempt went straight to a leader.
    boolean isDirect() {
        return levelAttempts == 1 && !directTo.isNone();
    }

    long hintTag() {
        if (hint != null) return hint.tag();
        return wantsHint ? LeaderHint.NONE_KNOWN : LeaderHint.NOT_WANTED;
    }

    /// Whether an answer belongs to the open attempt, not to an earlier one, and is not a copy of
    /// an answer that was already received.
    boolean isCurrentAnswer(NodeId from, long lamport) {
        return awaiting && contact.equals(from) && lamport > attemptLamport;
    }

    /// The open attempt certainly had no effect.
    void failedCleanly() {
        awaiting = false;
    }

    /// The outcome of the open attempt, if there is one, is unknown.
    void outcomeUnknown() {
        mayHaveWritten |= awaiting;
        awaiting = false;
    }

    /// Whether an attempt under its number may have had an effect, or may still have one.
    boolean mayHaveTakenEffect() {
        return !asksTime && (mayHaveWritten || awaiting || isRefusalInDoubt);
    }

    /// The same, but for the open attempt.
    boolean hasUncertainAttempt() {
        return mayHaveWritten;
    }

    boolean hasFallback() {
        return levelIndex + 1 < levels.levels().size();
    }

    boolean fellBack() {
        return levelIndex > 0;
    }

    /// Switches to the next level, as a request that was never sent.
    void fallBack() {
        Invariant.check(hasFallback(), "nothing is weaker than %s in %s", level(), levels);
        levelIndex++;
        levelDeadlineNanos = deadlineNanos;
        startOver();
    }

    /// From now on it writes, later than this version of its rows.
    void confirmStartTime(HybridTime version) {
        startTimeConfirmed = true;
        newestVersion = version;
        startOver();
    }

    private void startOver() {
        number = 0;
        offers = null;
        isRefusalInDoubt = false;
        encoded = Bytes.EMPTY;
        levelAttempts = 0;
        directTo = NodeId.NONE;
        redirects = 0;
        pauses = 0;
        awaiting = false;
        mayHaveWritten = false;
    }
}
