package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;

/// A statement of node `by` about a member: alive (only the member itself says so), suspected or
/// dead.
///
/// - `incarnation`: the member's incarnation, as far as `by` knows it. A member increases it when
///   it restarts or refutes a suspicion.
public record MemberUpdate(NodeId node, Liveness liveness, long incarnation, NodeId reporter) {
    /// Whether this statement replaces the other. This is a total order, apart from who made the
    /// statement, so the order of arrival does not matter.
    boolean overrides(MemberUpdate other) {
        return incarnation > other.incarnation
                || (incarnation == other.incarnation && liveness.compareTo(other.liveness) > 0);
    }

    /// Whether both suspect the member in the same incarnation.
    boolean confirms(MemberUpdate other) {
        return liveness == Liveness.SUSPECTED
                && other.liveness == Liveness.SUSPECTED
                && incarnation == other.incarnation;
    }

    @Override
    public String toString() {
        return node + " " + liveness + " at " + Long.toHexString(incarnation) + " by " + reporter;
    }
}
