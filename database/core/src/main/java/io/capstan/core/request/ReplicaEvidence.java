package io.capstan.core.request;

import io.capstan.core.id.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Tells which replicas support an answer, and how stale it can be at most. It contains only facts,
/// never estimates.
///
/// - `answered`: the nodes whose replicas answered a read, or held a write durably when it was
///   acknowledged; empty if unknown.
/// - `spares`: for a write, the nodes that held it durably in place of an unreachable replica.
///   Reads never ask them.
/// - `silent`: the nodes that were also asked but had not contributed to the answer by then.
/// - `staleness`: for a read, the answer includes everything that was acknowledged more than this
///   long before the replicas were asked. Empty if no replica has proven a bound.
@SuppressWarnings("deprecation") // its first name is an interface of it
public record ReplicaEvidence(
        List<NodeId> answered,
        List<NodeId> spares,
        List<NodeId> silent,
        Optional<Duration> staleness)
        implements Evidence {
    public static final ReplicaEvidence NONE =
            new ReplicaEvidence(List.of(), List.of(), Optional.empty());

    /// Without spares.
    public ReplicaEvidence(
            List<NodeId> answered, List<NodeId> silent, Optional<Duration> staleness) {
        this(answered, List.of(), silent, staleness);
    }

    public ReplicaEvidence {
        answered = List.copyOf(answered);
        spares = List.copyOf(spares);
        silent = List.copyOf(silent);
    }

    /// The evidence of a single replica.
    public static ReplicaEvidence of(NodeId node, Optional<Duration> staleness) {
        return new ReplicaEvidence(List.of(node), List.of(), staleness);
    }

    /// Adds the nodes of `asked` that are not named yet as silent. Does nothing if no node is named
    /// as having answered, because then any of them may have.
    public ReplicaEvidence withAsked(List<NodeId> asked) {
        if (answered.isEmpty()) return this;
        List<NodeId> more = null;
        for (NodeId node : asked) {
            if (answered.contains(node) || spares.contains(node) || silent.contains(node)) continue;
            if (more == null) more = new ArrayList<>(silent);
            more.add(node);
        }
        return more == null ? this : new ReplicaEvidence(answered, spares, more, staleness);
    }

    /// Combines the evidence of two answers that are returned as one.
    public ReplicaEvidence merge(ReplicaEvidence other) {
        List<NodeId> both = new ArrayList<>(answered);
        for (NodeId node : other.answered) if (!both.contains(node)) both.add(node);
        List<NodeId> spared = new ArrayList<>(spares);
        for (NodeId node : other.spares) if (!spared.contains(node)) spared.add(node);
        List<NodeId> neither = new ArrayList<>(silent);
        neither.addAll(other.silent);
        neither.removeIf(node -> both.contains(node) || spared.contains(node));
        Optional<Duration> older =
                staleness.flatMap(ours ->
                        other.staleness.map(theirs -> ours.compareTo(theirs) > 0 ? ours : theirs));
        return new ReplicaEvidence(both, spared, neither.stream().distinct().toList(), older);
    }
}
