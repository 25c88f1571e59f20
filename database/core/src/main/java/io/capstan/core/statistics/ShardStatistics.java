package io.capstan.core.statistics;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import java.util.Optional;

/// The size and load of one shard, from the reports of its replicas at the newest `epoch` among
/// them.
///
/// `bytes`: those of one replica, the leader or else the largest. `load`: the sum over all
/// replicas, since followers serve reads too.
public record ShardStatistics(
        ShardId shard,
        TableId table,
        long epoch,
        Optional<NodeId> leader,
        long bytes,
        Load load,
        SplitKeys keys) {}
