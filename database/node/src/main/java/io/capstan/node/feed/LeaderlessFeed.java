package io.capstan.node.feed;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.actor.Timer;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.storage.shard.MergedChanges;
import java.util.List;
import java.util.Optional;

/// Serves the polls at one replica of a leaderless shard. Any replica that holds rows can, and asks
/// no other: each acknowledged write reaches it sooner or later. [MergedChanges] finds the rows.
final class LeaderlessFeed {

    /// The answer adds nothing to what the reader's session must find at other replicas.
    static final ReadPosition NO_POSITION =
            new ReadPosition(new Position.SeenEvents(VectorClock.EMPTY), HybridTime.ZERO);

    private final ReplicaSlot<?> slot;
    private final Catalog catalog;
    private HybridTime nextExchange = HybridTime.ZERO;

    LeaderlessFeed(ReplicaSlot<?> slot, Catalog catalog) {
        this.slot = slot;
        this.catalog = catalog;
    }

    /// After this code the router asks another replica without a pause.
    static Optional<NodeOutcome> refusal(ReplicaSlot<?> slot, FeedPoll poll) {
        if (poll.withPrevious())
            return Optional.of(
                    new Refusal(
                            ErrorCode.FEED_UNSUPPORTED,
                            "a table without one order of writes has no previous rows; watch it without them"));
        if (slot.protocol().status().role() == ReplicaRole.QUORUM_MEMBER) return Optional.empty();
        return Optional.of(
                new Refusal(
                        ErrorCode.LEVEL_UNPROVEN,
                        "a replica of " + slot.shard() + " does not have all rows; retry"));
    }

    /// A refusal, or an outcome with the next page.
    NodeOutcome read(FeedPoll poll, List<FeedSpan> spans, HybridTime now) {
        Optional<HybridTime> complete = slot.protocol().completeUntil(slot.store.appliedIndex());
        long ageMillis = slot.policy().versionAge().toMillis();
        // The replicas of an idle shard send nothing, and the reader would seem to fall behind.
        if (now.isAfter(nextExchange)
                && now.isAfter(complete.orElse(now).plusMillis(ageMillis / 4))) {
            nextExchange = now.plusMillis(ageMillis / 4);
            slot.actor.offer(new ActorInput.TimerFired<>(Timer.EXCHANGE));
        }
        try {
            var changes =
                    new MergedChanges(
                            slot.store,
                            poll,
                            spans,
                            new MergedChanges.Knowledge(now, complete, keptSince(now, ageMillis)));
            NodeOutcome outcome =
                    changes.read(page ->
                            new Outcome.Done(page, slot.shard(), NO_POSITION, HybridTime.ZERO));
            changes.uncheckedKey().ifPresent(key -> readForNobody(key, now.plusMillis(ageMillis)));
            return outcome;
        } catch (MalformedDataException e) {
            return new Refusal(
                    ErrorCode.MALFORMED,
                    "the feed's cursor is invalid: "
                            + e.getMessage()
                            + "; use a cursor of this table");
        }
    }

    /// Deletions stay for twice the age, which leaves room for the clocks' errors.
    private HybridTime keptSince(HybridTime now, long ageMillis) {
        return HybridTime.max(
                HybridTime.ofMillis(Math.max(0, now.millis() - ageMillis)),
                catalog.policyChange(slot.store.descriptor().table())
                        .map(PolicyChange::historySince)
                        .orElse(HybridTime.ZERO));
    }

    private void readForNobody(Bytes key, HybridTime expiry) {
        slot.actor.offer(
                new ActorInput.RequestReceived<>(
                        new Request(
                                new RequestTag(new RequestId(new ClientId(0), 0), 0, expiry),
                                NodeId.NONE,
                                slot.store.descriptor().table(),
                                slot.shard(),
                                0,
                                Consistency.EVENTUAL,
                                ReplicaCount.ONE,
                                SessionToken.NONE,
                                TraceContext.NONE,
                                new Query.Get(List.of(key)))));
    }
}
