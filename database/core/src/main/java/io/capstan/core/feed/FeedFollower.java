package io.capstan.core.feed;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ClusterId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Follows the feed of one table with a long poll at each of its shards. It does no I/O: its caller
/// sends what [#duePolls] returns, as linearizable requests that name no shard, and reports every
/// outcome to [#answered]. It repeats whatever may pass, for as long as it takes.
///
/// A feed that starts now first asks every shard for its time, and starts at the latest of them.
///
/// Invariants
/// 1. The [#cursor] is exactly after the changes that were [taken][#take].
/// 2. A range has at most one page that is asked for or not taken. So a reader that takes nothing
///    costs bounded memory, and no replica keeps anything for it.
/// 3. Older states of rows come only after the batch that [goes back][#hasGoneBack].
public final class FeedFollower {
    /// A poll, and the number under which its outcome is reported.
    public record NumberedPoll(long number, FeedPoll poll) {}

    /// The pages of all ranges share the options' buffer, but none gets less.
    private static final int MIN_PAGE_BYTES = 8 << 10;

    /// Polls that follow the present leave in rounds, so that a busy shard answers many changes at
    /// once. The pause after a round grows with its polls, which limits them to 5,000 a second.
    private static final long MIN_ROUND_NANOS = 10_000_000;

    private static final long ROUND_NANOS_PER_POLL = 200_000;

    /// With many shards polls wait longer, so that idle ones send at most 500 answers a second.
    private static final int WAIT_MILLIS_PER_RANGE = 2;

    private static final long RETRY_NANOS = 100_000_000;

    private final FeedCursor origin;
    private final FeedOptions options;
    private final boolean hasOneOrder;
    private final PolledRanges ranges = new PolledRanges();
    private final Set<PolledRange> toPoll = new LinkedHashSet<>();
    private final Map<Long, PolledRange> polled = new LinkedHashMap<>();
    private final List<PolledRange> toTake = new ArrayList<>();
    private HybridTime startTime;
    private boolean isStarting;
    private boolean isOpen;
    private boolean hasGoneBack;
    private long lastNumber;
    private long nextRoundNanos = Long.MIN_VALUE;
    private Optional<HybridTime> lastResolved = Optional.empty();
    private Optional<Refusal> failure = Optional.empty();

    /// Continues at the options' cursor, or else starts as they say.
    public FeedFollower(ClusterId cluster, TableEntry table, FeedOptions options) {
        this.options = options;
        origin = options.cursor().orElseGet(() -> FeedCursor.atStart(cluster, table, options));
        hasOneOrder = table.policy().has(Trait.ONE_ORDER);
        startTime = origin.startTime();
        isStarting = hasOneOrder && startTime.equals(HybridTime.ZERO);
        toPoll.addAll(ranges.add(origin.spans(), false));
        failure =
                FeedRules.refusal(table).or(() -> FeedRules.cursorRefusal(cluster, table, options));
    }

    /// The polls to send now. Ask after [#answered] and [#take], and at [#nextTimerNanos].
    public List<NumberedPoll> duePolls(long nowNanos) {
        if (failure.isPresent() || toPoll.isEmpty()) return List.of();
        List<PolledRange> due = toPoll.stream().filter(each -> dueNanos(each) <= nowNanos).toList();
        List<NumberedPoll> polls = new ArrayList<>();
        // Joins come first, because one may take a range that is due itself.
        for (PolledRange range : due) if (!isStarting && toPoll.contains(range)) joinNext(range);
        for (PolledRange range : due) if (toPoll.remove(range)) polls.add(poll(range));
        if (!polls.isEmpty() && nowNanos >= nextRoundNanos)
            nextRoundNanos =
                    nowNanos + Math.max(MIN_ROUND_NANOS, polls.size() * ROUND_NANOS_PER_POLL);
        return polls;
    }

    /// When [#duePolls] has something next; `Long.MAX_VALUE` if that needs an answer or a take.
    public long nextTimerNanos() {
        long next = Long.MAX_VALUE;
        if (failure.isEmpty())
            for (PolledRange each : toPoll) next = Math.min(next, dueNanos(each));
        return next;
    }

    private long dueNanos(PolledRange range) {
        if (range.retry != null) return range.retry.atNanos();
        return range.hasMore || !range.isConfirmed ? Long.MIN_VALUE : nextRoundNanos;
    }

    private void joinNext(PolledRange range) {
        ranges.joinNext(range)
                .ifPresent(next -> {
                    toPoll.remove(next);
                    polled.remove(next.pollNumber);
                });
    }

    private NumberedPoll poll(PolledRange range) {
        int count = ranges.all().size();
        long waitMillis =
                Math.clamp(
                        (long) count * WAIT_MILLIS_PER_RANGE,
                        options.resolvedInterval().toMillis(),
                        FeedPoll.MAX_WAIT_MILLIS);
        range.pollNumber = ++lastNumber;
        polled.put(range.pollNumber, range);
        return new NumberedPoll(
                range.pollNumber,
                new FeedPoll(
                        origin.keys(),
                        range.spans,
                        options.hasPrevious(),
                        Math.clamp(options.bufferBytes() / count, MIN_PAGE_BYTES, Query.MAX_BYTES),
                        range.isConfirmed ? (int) waitMillis : 0));
    }

    /// The outcome of a poll, whatever it is.
    public void answered(long number, NodeOutcome outcome, long nowNanos) {
        PolledRange range = polled.remove(number);
        if (range == null || failure.isPresent()) return;
        if (outcome instanceof Outcome.Done done && done.result() instanceof FeedPage page) {
            received(range, page);
        } else if (outcome instanceof Refusal refused && !mayPass(refused.code())) {
            failure = Optional.of(refused);
        } else {
            String why = outcome instanceof Refusal refused ? refused.message() : "no answer";
            range.retry = new PolledRange.Retry(why, nowNanos + RETRY_NANOS);
            toPoll.add(range);
        }
    }

    private static boolean mayPass(ErrorCode code) {
        return code.retry() == ErrorCode.Retry.SAFE
                || code == ErrorCode.EXPIRED
                || code == ErrorCode.CLOCK_AHEAD;
    }

    private void received(PolledRange range, FeedPage page) {
        List<PolledRange> rest = ranges.divide(range, page);
        toPoll.addAll(rest);
        range.retry = null;
        range.shardEnd = page.shardEnd();
        range.hasMore = page.hasMore();
        if (isStarting) {
            startTime = HybridTime.max(startTime, FeedSpans.latest(page.spans()));
            if (polled.isEmpty() && toPoll.isEmpty()) start();
            return;
        }
        range.isConfirmed |= rest.isEmpty();
        range.page = page;
        if (page.changes().isEmpty() && !goesBack(range, page)) advance(range, page);
        else toTake.add(range);
    }

    private static boolean goesBack(PolledRange range, FeedPage page) {
        return page.changes().isEmpty()
                && page.hasMore()
                && MergedPosition.goesBack(
                        range.spans.getFirst().position(), page.spans().getFirst().position());
    }

    private void start() {
        isStarting = false;
        for (PolledRange range : ranges.all())
            range.spans = range.spans.stream().map(span -> span.withTime(startTime)).toList();
        toPoll.addAll(ranges.all());
    }

    private void advance(PolledRange range, FeedPage page) {
        range.spans = page.spans();
        range.page = null;
        toPoll.add(range);
    }

    /// The changes that have arrived, a later resolved time or a setback; empty if there is none.
    public Optional<FeedBatch> take() {
        List<FeedChange> changes = new ArrayList<>();
        hasGoneBack = false;
        for (PolledRange range : toTake) {
            FeedPage page = Objects.requireNonNull(range.page);
            changes.addAll(page.changes());
            hasGoneBack |= goesBack(range, page);
            advance(range, page);
        }
        toTake.clear();
        Optional<HybridTime> resolved = resolved();
        if (changes.isEmpty() && !hasGoneBack && resolved.equals(lastResolved))
            return Optional.empty();
        lastResolved = resolved;
        return Optional.of(new FeedBatch(changes, resolved));
    }

    /// Whether the last [#take] has moved the cursor back, for a replica that lacks writes which
    /// were delivered. The reader must store the cursor before it takes more.
    ///
    /// Example: a stored cursor includes `k = 2`. Then a lagging replica delivers `k = 1`, and the
    /// reader crashes. From the stored cursor, no feed would deliver `k = 2` again.
    public boolean hasGoneBack() {
        return hasGoneBack;
    }

    /// The time up to which all changes were taken; see [FeedBatch#resolved].
    public Optional<HybridTime> resolved() {
        if (!hasOneOrder || !isOpen()) return Optional.empty();
        for (PolledRange range : ranges.all())
            if (FeedSpans.needScan(range.spans)) return Optional.empty();
        return Optional.of(oldestTime());
    }

    /// The feed still needs the versions from this time on; [HybridTime#ZERO] if it needs none.
    public HybridTime oldestTime() {
        if (!hasOneOrder) return HybridTime.ZERO;
        HybridTime oldest = HybridTime.MAX;
        for (PolledRange range : ranges.all())
            oldest = HybridTime.min(oldest, FeedSpans.earliest(range.spans));
        return oldest;
    }

    /// Whether every shard has accepted the feed. Each write that begins from then on is delivered.
    public boolean isOpen() {
        // A range whose first page has changes is not polled again before the feed is open.
        if (!isOpen)
            isOpen =
                    ranges.all().stream()
                            .allMatch(range -> range.isConfirmed || range.page != null);
        return isOpen;
    }

    public FeedCursor cursor() {
        return origin.movedTo(isStarting ? HybridTime.ZERO : startTime, ranges.spans());
    }

    /// Why the feed has ended. What had arrived before can still be taken.
    public Optional<Refusal> failure() {
        return failure;
    }

    /// Why some shard does not answer at present; empty if all did at their last poll.
    public Optional<String> obstacle() {
        for (PolledRange range : ranges.all())
            if (range.retry != null) return Optional.of(range.retry.reason());
        return Optional.empty();
    }
}
