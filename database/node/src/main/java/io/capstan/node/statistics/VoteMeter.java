package io.capstan.node.statistics;

import io.capstan.core.id.NodeId;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.statistics.Load;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Counts the commits by votes in which a replica takes part, by their coordinators. The other
/// shards of such a commit are always of the same table.
final class VoteMeter {
    /// Fewer are not worth a change of leader.
    private static final double MIN_PER_SECOND = 2;

    private static final double MIN_SHARE_OF_WRITES = 0.25;

    /// Well above a half, so that two equal coordinators do not take turns.
    private static final double MAIN_COORDINATOR_SHARE = 0.75;

    /// At most one for each node.
    private final SortedMap<NodeId, RequestRates> byCoordinator = new TreeMap<>();

    void count(Request request, long nowNanos) {
        if (request.operation() instanceof TransactionCommand.Prepare prepare
                && prepare.voteRequest()
                        .filter(TransactionCommand.VoteRequest::isBinding)
                        .isPresent())
            byCoordinator
                    .computeIfAbsent(request.origin(), _ -> new RequestRates(nowNanos))
                    .count(true, nowNanos);
    }

    /// Empty if these commits are a small part of the load; [NodeId#NONE] if no node runs most.
    Optional<NodeId> mainCoordinator(Load load, long nowNanos) {
        double all = 0;
        for (RequestRates rates : byCoordinator.values()) all += rates.load(nowNanos).perSecond();
        if (all < Math.max(MIN_PER_SECOND, MIN_SHARE_OF_WRITES * load.writesPerSecond()))
            return Optional.empty();
        for (var each : byCoordinator.entrySet())
            if (each.getValue().load(nowNanos).perSecond() >= MAIN_COORDINATOR_SHARE * all)
                return Optional.of(each.getKey());
        return Optional.of(NodeId.NONE);
    }
}
