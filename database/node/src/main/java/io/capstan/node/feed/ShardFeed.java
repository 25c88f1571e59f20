package io.capstan.node.feed;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.id.RequestId;
import io.capstan.core.policy.FeedSupport;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.storage.shard.MergedChanges;
import io.capstan.storage.shard.ShardChanges;
import io.capstan.storage.shard.ShardStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides what the polls at one replica get, and when. It exists only while somebody reads, and
/// keeps nothing for a reader between two of its polls.
///
/// Only the leader accepts polls, because it learns of commits first. What a replica has applied is
/// final, so an answer is right also if it has lost the lead meanwhile.
final class ShardFeed {
    /// The most bounds of further shards that a page names.
    private static final int MAX_LATER_SHARDS = 64;

    final ReplicaSlot<?> slot;
    final ResolvedTime resolved;
    final Map<RequestId, WaitingPoll> polls = new LinkedHashMap<>();

    long lastPollNanos;

    /// The size of the largest page that a poll has asked for.
    int maxPageBytes;

    /// The applied index when the polls last looked.
    long seenIndex;

    /// The versions that steps have examined since the caller last reset it.
    int examined;

    private final Catalog catalog;
    private final LeaderlessFeed leaderless;

    ShardFeed(ReplicaSlot<?> slot, Catalog catalog) {
        this.slot = slot;
        this.catalog = catalog;
        resolved = new ResolvedTime(slot);
        leaderless = new LeaderlessFeed(slot, catalog);
    }

    /// Why the replica does not take the poll; empty if it does.
    static Optional<NodeOutcome> refusal(ReplicaSlot<?> slot, FeedPoll poll, CurrentTime now) {
        Optional<String> obstacle = FeedSupport.obstacle(slot.policy());
        if (obstacle.isPresent())
            return refused(ErrorCode.FEED_UNSUPPORTED, "the table has no feed: " + obstacle.get());
        if (slot.store.mergesConcurrentWrites()) return LeaderlessFeed.refusal(slot, poll);
        ActorStatus status = slot.actor.actor.status();
        if (!status.isLeader())
            return Optional.of(
                    new Outcome.Redirected(
                            slot.shard(), status.leader(), slot.store.descriptor().epoch()));
        return slot.participant()
                .futureRefusal(FeedSpans.latest(poll.spans()))
                .flatMap(_ ->
                        refused(
                                ErrorCode.CLOCK_AHEAD,
                                "the feed's time lies in the future; start at an earlier one, or"
                                        + " check the clocks with `capstan doctor`"));
    }

    /// For a poll that [asks only for that][FeedPoll#asksOnlyForResolvedTime].
    static NodeOutcome resolvedTime(ReplicaSlot<?> slot) {
        ShardStore store = slot.store;
        KeyRange range = store.descriptor().range();
        var span = FeedSpan.completeUntil(range, ResolvedTime.ofAnyReplica(slot));
        return store.refusalOfAll()
                .orElseGet(() ->
                        new Outcome.Done(
                                new FeedPage(
                                        List.of(), List.of(span), range.until(), List.of(), false),
                                slot.shard(),
                                ReadPosition.atIndex(store.appliedIndex(), store.appliedStamp()),
                                HybridTime.ZERO));
    }

    /// The poll's answer; empty if it has to wait for changes, or for the proof of its
    /// [time][WaitingPoll#timeToProve].
    Optional<NodeOutcome> step(WaitingPoll waiting, CurrentTime now) {
        KeyRange bounds = slot.store.descriptor().range();
        Optional<NodeOutcome> refusal =
                slot.store
                        .refusalOfAll()
                        .or(() ->
                                new HistoryStart(catalog, slot.store.descriptor().table())
                                        .refusal(waiting.spans, now.hybrid()));
        if (refusal.isPresent()) return refusal;
        if (!bounds.contains(waiting.poll.range().from()))
            return refused(ErrorCode.SHARD_MOVED, slot.shard() + " was split or merged; retry");
        boolean isDue = now.monotonicNanos() >= waiting.dueNanos;
        if (slot.store.hasPending())
            return isDue
                    ? refused(ErrorCode.DISK_STALLED, "the store of " + slot.shard() + " is behind")
                    : Optional.empty();
        List<FeedSpan> spans = FeedSpans.upTo(waiting.spans, bounds.until());
        if (slot.store.mergesConcurrentWrites()) return readMerged(waiting, spans, isDue, now);
        if (FeedSpans.earliest(spans).equals(HybridTime.ZERO))
            return page(waiting, List.of(), startingNow(spans, now), true);
        // The rest of the poll's range must not wait for this shard's changes.
        if (reachesFurther(waiting)) return page(waiting, List.of(), spans, true);
        return read(waiting, isDue, now);
    }

    private Optional<NodeOutcome> readMerged(
            WaitingPoll waiting, List<FeedSpan> spans, boolean isDue, CurrentTime now) {
        NodeOutcome outcome = leaderless.read(waiting.poll, spans, now.hybrid());
        if (!(outcome instanceof Outcome.Done done && done.result() instanceof FeedPage page))
            return Optional.of(outcome);
        examined += page.hasMore() ? MergedChanges.MAX_VISITED : page.changes().size();
        if (isDue || page.hasMore() || !page.changes().isEmpty() || reachesFurther(waiting))
            return page(waiting, page.changes(), page.spans(), page.hasMore());
        waiting.spans = page.spans();
        return Optional.empty();
    }

    private List<FeedSpan> startingNow(List<FeedSpan> spans, CurrentTime now) {
        HybridTime time = HybridTime.max(now.hybrid(), slot.store.appliedStamp());
        return spans.stream().map(span -> span.withTime(time)).toList();
    }

    private Optional<NodeOutcome> read(WaitingPoll waiting, boolean isDue, CurrentTime now) {
        HybridTime earliest = FeedSpans.earliest(waiting.spans);
        if (!slot.participant().hasVersionsSince(earliest)) return behind(earliest, now);
        ShardChanges.Step step =
                slot.store
                        .rows()
                        .changes()
                        .read(waiting.poll, waiting.spans, resolved.of(waiting.poll.keys()));
        examined += step.examined();
        waiting.spans = step.spans();
        if (isDue && waiting.timeToProve == null)
            waiting.timeToProve =
                    HybridTime.max(now.hybrid().previous(), FeedSpans.latest(waiting.spans));
        boolean isProven =
                waiting.timeToProve != null && !waiting.timeToProve.isAfter(resolved.closed());
        return isProven || step.hasMore() || !step.changes().isEmpty()
                ? page(waiting, step.changes(), step.spans(), step.hasMore())
                : Optional.empty();
    }

    private Optional<NodeOutcome> behind(HybridTime time, CurrentTime now) {
        String table =
                catalog.table(slot.store.descriptor().table()).map(TableEntry::name).orElse("?");
        return refused(
                ErrorCode.FEED_BEHIND,
                "the feed of table "
                        + table
                        + " is "
                        + Math.max(0, now.hybrid().millis() - time.millis()) / 1_000
                        + " s behind, and the table no longer has all changes since then; start a"
                        + " new feed with a first scan, or allow longer pauses with a longer"
                        + " version_age");
    }

    /// The answer's stamp is that of its latest change, for sessions and for commit wait.
    private Optional<NodeOutcome> page(
            WaitingPoll waiting, List<FeedChange> changes, List<FeedSpan> spans, boolean hasMore) {
        HybridTime stamp = HybridTime.ZERO;
        for (FeedChange change : changes) stamp = HybridTime.max(stamp, change.time());
        ShardStore store = slot.store;
        Bytes end = store.descriptor().range().until();
        return Optional.of(
                new Outcome.Done(
                        new FeedPage(changes, spans, end, laterShards(waiting), hasMore),
                        slot.shard(),
                        store.mergesConcurrentWrites()
                                ? LeaderlessFeed.NO_POSITION
                                : ReadPosition.atIndex(store.appliedIndex(), store.appliedStamp()),
                        stamp));
    }

    private boolean reachesFurther(WaitingPoll waiting) {
        return FeedSpans.endsAfter(
                waiting.poll.range().until(), slot.store.descriptor().range().until());
    }

    private List<Bytes> laterShards(WaitingPoll waiting) {
        if (!reachesFurther(waiting)) return List.of();
        ShardDescriptor shard = slot.store.descriptor();
        return catalog.shardsOf(shard.table()).tailMap(shard.range().until()).keySet().stream()
                .takeWhile(waiting.poll.range()::contains)
                .limit(MAX_LATER_SHARDS)
                .toList();
    }

    private static Optional<NodeOutcome> refused(ErrorCode code, String message) {
        return Optional.of(new Refusal(code, message));
    }
}
