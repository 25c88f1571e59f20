package io.capstan.core.compat;

import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.wire.MalformedDataException;
import java.util.Optional;

/// A policy as catalog rows store it. Older clients decode those rows and do not know
/// `local_majority`. So `base` says `one` instead, which promises them nothing false, and `marks`
/// has a bit for each quorum that is local. The rows keep the bits where older clients do not look
/// (decision 28).
///
/// Likewise `base` says `siblings` for `conflict=crdt`. Such clients then read one value with a
/// context, and can replace it with that context.
public record StoredPolicy(TablePolicy base, int marks) {
    /// The bits for the quorums.
    public static final int MARK_BITS = 2;

    public static final int CRDT = 4;

    private static final int LOCAL_READS = 1;
    private static final int LOCAL_WRITES = 2;

    public static StoredPolicy of(TablePolicy policy) {
        QuorumPolicy quorum = policy.quorum().orElse(null);
        if (quorum == null) return new StoredPolicy(policy, 0);
        boolean reads = quorum.readQuorum().isLocal();
        boolean writes = quorum.writeQuorum().isLocal();
        int marks = (reads ? LOCAL_READS : 0) | (writes ? LOCAL_WRITES : 0);
        if (quorum.conflict() == ConflictRule.CRDT) marks |= CRDT;
        return new StoredPolicy(
                withMarked(policy, marks, ReplicaCount.ONE, ConflictRule.SIBLINGS), marks);
    }

    /// Throws [MalformedDataException] unless [#of] could have made this.
    public TablePolicy policy() {
        TablePolicy policy =
                withMarked(base, marks, ReplicaCount.LOCAL_MAJORITY, ConflictRule.CRDT);
        if (!of(policy).equals(this))
            throw new MalformedDataException("the marks " + marks + " do not fit " + base);
        return policy;
    }

    private static TablePolicy withMarked(
            TablePolicy policy, int marks, ReplicaCount count, ConflictRule rule) {
        QuorumPolicy quorum = policy.quorum().orElse(null);
        if (quorum == null || marks == 0) return policy;
        var marked =
                new QuorumPolicy(
                        (marks & LOCAL_READS) == 0 ? quorum.readQuorum() : count,
                        (marks & LOCAL_WRITES) == 0 ? quorum.writeQuorum() : count,
                        (marks & CRDT) == 0 ? quorum.conflict() : rule,
                        quorum.ttl(),
                        quorum.conditional(),
                        quorum.sloppy());
        return policy.toBuilder().quorum(Optional.of(marked)).build();
    }
}
