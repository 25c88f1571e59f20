package io.capstan.replication.quorum.membership;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.WriterIncarnation;
import java.util.List;
import java.util.Map;

/// Markers for the mutations of replicas that are no longer members. Such a replica may have
/// numbered mutations and sent them to few others, so its numbers may have gaps that nobody will
/// ever fill. Numbers alone therefore cannot show which replica holds all of its mutations.
///
/// Instead the shard itself has one event per epoch. A replica that holds the event of an epoch
/// holds everything that is left of the replicas that had left before that epoch. It gets the event
/// by comparing its rows with those of all other members, or with one member that has the event.
/// The events are stored, sent and compared like mutations.
public final class DepartedReplicas {
    /// The writer of these events: the shard itself. Their numbers are its epochs.
    public static final WriterIncarnation SHARD_EVENTS = new WriterIncarnation(ReplicaId.NONE, 1);

    /// The first epoch of a shard: no replica has left yet.
    private static final long FIRST_EPOCH = 1;

    private DepartedReplicas() {}

    /// The events of all epochs up to this one.
    public static DotSet eventsUpTo(long epoch) {
        DotSet events = new DotSet();
        events.add(SHARD_EVENTS, new DotSet.Interval(FIRST_EPOCH, epoch));
        return events;
    }

    public static boolean isHeld(DotSet held, long epoch) {
        return epoch <= FIRST_EPOCH || held.contains(new Dot(SHARD_EVENTS, epoch));
    }

    /// Whether a replica that held everything in the epoch `before` also holds everything in the
    /// epoch `now`, without another comparison: no replica has left in between.
    public static boolean carriesOver(ShardDescriptor before, ShardDescriptor now) {
        return now.epoch() == before.epoch() + 1 && now.holders().containsAll(before.holders());
    }

    /// These events without those of the shard: only mutations can be fetched from other replicas.
    public static DotSet withoutShardEvents(DotSet dots) {
        DotSet mutations = new DotSet();
        for (Map.Entry<WriterIncarnation, List<DotSet.Interval>> each : dots.intervals().entrySet())
            if (!each.getKey().equals(SHARD_EVENTS))
                for (DotSet.Interval interval : each.getValue())
                    mutations.add(each.getKey(), interval);
        return mutations;
    }
}
