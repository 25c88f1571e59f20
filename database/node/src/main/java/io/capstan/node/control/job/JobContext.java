package io.capstan.node.control.job;

import io.capstan.core.catalog.Job;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import java.time.Duration;
import java.util.Optional;

/// What the runner knows when it asks for a step, or for new jobs.
///
/// `lastOutcome` is the answer to the job's latest [JobStep.Call], and `failures` counts its failed
/// calls in a row. Both are in the runner's memory only; another runner begins without them.
public record JobContext(
        Catalog catalog,
        CurrentTime now,
        NodeWatch nodes,
        Optional<NodeOutcome> lastOutcome,
        int failures) {
    public Liveness liveness(NodeId node) {
        return nodes.liveness(node);
    }

    public boolean isAlive(NodeId node) {
        return nodes.isAlive(node);
    }

    /// A suspected node is neither alive nor dead.
    public boolean isDead(NodeId node) {
        return nodes.isDead(node);
    }

    /// The time since the job's row was last written.
    public Duration sinceUpdate(Job job) {
        return Duration.ofMillis(now.hybrid().millis() - job.updated().millis());
    }
}
