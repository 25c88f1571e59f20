package io.capstan.core.catalog;

import io.capstan.core.id.NodeId;
import java.util.Optional;

/// A long-running job of the cluster, as stored in the row `job/<id>`. A request starts it, the
/// node that leads the system group runs it, and its row says when it has ended.
///
/// The shard rows show the progress: the shards that still name `node` are left to do. `nodeLost`
/// says that somebody requested the job while `node` was not alive, so the job does not wait for
/// data that only `node` has. `detail` tells people what the job waits for or how it ended; it may
/// be empty.
public record JobEntry(long id, Work work, boolean nodeLost, State state, String detail) {
    /// What the job does.
    public sealed interface Work {
        /// The node to empty and then remove from the cluster.
        NodeId node();

        /// The node that receives everything; empty if the placement decides for each shard.
        Optional<NodeId> target();

        /// Moves everything from `node` to `replacement`.
        record Replace(NodeId node, NodeId replacement) implements Work {
            @Override
            public Optional<NodeId> target() {
                return Optional.of(replacement);
            }
        }

        /// Moves everything from `node` to the nodes that the placement chooses.
        record Remove(NodeId node) implements Work {
            @Override
            public Optional<NodeId> target() {
                return Optional.empty();
            }
        }
    }

    public enum State {
        RUNNING,
        /// The node has been removed from the cluster.
        DONE,
        /// The job was aborted. Replicas that had already moved stay where they are.
        FAILED
    }

    /// @deprecated use [#nodeLost]
    @Deprecated
    public boolean lost() {
        return nodeLost;
    }

    public boolean isRunning() {
        return state == State.RUNNING;
    }

    public JobEntry withState(State next, String why) {
        return new JobEntry(id, work, nodeLost, next, why);
    }

    /// The same job, requested again while its node is not alive.
    public JobEntry withNodeLost() {
        return new JobEntry(id, work, true, state, "");
    }
}
