package io.capstan.node.control.copy;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.feed.MergedPosition;
import io.capstan.core.id.ClusterId;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Follows the feed of a copy's source, and writes its changes to the target, one batch at a time.
/// It lives in the memory of the job's owner; the next owner begins at the last [Checkpoint].
///
/// Repeating the changes after a checkpoint does no harm, because they end with the same rows. But
/// a leaderless feed may move back, and then deliver an older state than the checkpoint includes.
/// So a setback is stored before anything more is written.
final class Copier {

    private static final long POLL_TIMEOUT_MILLIS = 5_000;
    private static final Duration POLL_WAIT = Duration.ofMillis(100);

    /// The copy has caught up once the target is less behind than this.
    private static final long MAX_LAG_MILLIS = 1_000;

    final long owner;
    private final Catalog catalog;
    private final CopyCalls calls;
    private final TableCopy copy;
    private final TargetWrites writes;
    private FeedFollower follower;
    private long setbacks;
    private long rows;

    /// The target has all changes before this cursor.
    private FeedCursor written;

    private long setbacksOfWritten;
    private @Nullable LastRound lastRound;

    Copier(Catalog catalog, CopyCalls calls, TableCopy copy, Job job) {
        this.catalog = catalog;
        this.calls = calls;
        this.copy = copy;
        owner = calls.uniqueNumber();
        writes = new TargetWrites(catalog, calls, copy.target());
        Checkpoint stored = Checkpoint.of(job);
        written = stored.cursor().isEmpty() ? start(copy, job) : FeedCursor.decode(stored.cursor());
        follower = followerFrom(written);
        setbacks = stored.setbacks();
        setbacksOfWritten = setbacks;
        rows = stored.rows();
    }

    private static FeedCursor start(TableCopy copy, Job job) {
        FeedOptions options = FeedOptions.DEFAULT.withFirstScan().withStartTime(job.started());
        FeedCursor start = FeedCursor.atStart(ClusterId.UNKNOWN, copy.source(), options);
        return copy.keepsDeletions()
                ? start.withPosition(MergedPosition.startWhileDeletionsStay())
                : start;
    }

    private FeedFollower followerFrom(FeedCursor cursor) {
        return new FeedFollower(
                ClusterId.UNKNOWN,
                copy.source(),
                FeedOptions.DEFAULT.withCursor(cursor).withResolvedInterval(POLL_WAIT));
    }

    /// `stored`: the checkpoint in the catalog, which names this owner. If it `yields`, it sends
    /// one write at a time.
    void advance(CurrentTime now, Checkpoint stored, boolean yields) {
        if (writes.isIdle()) {
            markWritten();
            if (stored.setbacks() == setbacks)
                follower.take()
                        .ifPresent(batch -> {
                            writes.add(batch.changes());
                            rows += batch.changes().size();
                            if (follower.hasGoneBack()) setbacks++;
                        });
            if (writes.isIdle()) markWritten();
        }
        writes.send(now.hybrid(), stored.leaseEnd(), yields && lastRound == null);
        if (lastRound != null)
            lastRound.advance(
                    now,
                    follower.isOpen() && writes.isIdle() && !isScanning()
                            ? writtenUntil()
                            : HybridTime.ZERO);
        FeedFollower asking = follower;
        for (FeedFollower.NumberedPoll due : asking.duePolls(now.monotonicNanos())) {
            FeedPoll poll = lastRound == null ? due.poll() : withoutWait(due.poll());
            calls.poll(
                    copy.source().id(),
                    poll,
                    now.hybrid().plusMillis(POLL_TIMEOUT_MILLIS + poll.waitMillis()),
                    (then, outcome) ->
                            asking.answered(due.number(), outcome, then.monotonicNanos()));
        }
    }

    private void markWritten() {
        written = follower.cursor();
        setbacksOfWritten = setbacks;
    }

    private static FeedPoll withoutWait(FeedPoll poll) {
        return new FeedPoll(poll.keys(), poll.spans(), false, poll.maxBytes(), 0);
    }

    long nextPollNanos() {
        return follower.nextTimerNanos();
    }

    Checkpoint checkpoint(HybridTime leaseEnd) {
        return new Checkpoint(owner, leaseEnd, written.encode(), setbacksOfWritten, rows);
    }

    /// Whether the copy waits for its checkpoint to be stored.
    boolean needsCheckpoint(Checkpoint stored) {
        return stored.setbacks() != setbacksOfWritten;
    }

    /// The target has all that the source's replicas had at this time, once the scan is over.
    HybridTime writtenUntil() {
        return FeedSpans.earliest(written.spans());
    }

    boolean isScanning() {
        return FeedSpans.needScan(written.spans());
    }

    boolean hasCaughtUp(HybridTime now) {
        // The polls of many shards wait longer.
        long most = MAX_LAG_MILLIS + 2L * catalog.shardsOf(copy.source().id()).size();
        return !isScanning()
                && obstacle().isEmpty()
                && now.millis() - writtenUntil().millis() < most;
    }

    /// How many shards of the source are scanned to their end.
    long scannedShards() {
        return catalog.shardsOf(copy.source().id()).values().stream()
                .filter(shard ->
                        !FeedSpans.needScan(
                                FeedSpans.upTo(
                                        FeedSpans.from(written.spans(), shard.range().from()),
                                        shard.range().until())))
                .count();
    }

    Optional<String> obstacle() {
        return writes.obstacle().isEmpty() ? follower.obstacle() : Optional.of(writes.obstacle());
    }

    Optional<Refusal> failure() {
        return follower.failure();
    }

    /// The last round, which begins at the first call. Every node has confirmed the fence by then.
    /// Earlier polls may have been answered before that, so a new follower asks every shard again.
    LastRound lastRound(CurrentTime now) {
        if (lastRound != null) return lastRound;
        follower = followerFrom(follower.cursor());
        lastRound = new LastRound(catalog, calls, copy, now.hybrid());
        return lastRound;
    }

    boolean isComplete() {
        return lastRound != null && lastRound.completeAt().isPresent();
    }

    /// The fence is lifted.
    void cancelLastRound() {
        lastRound = null;
    }
}
