package io.capstan.core.quorum;

import io.capstan.core.id.ReplicaId;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The votes of members: yes, no, or no answer yet for all others.
record MemberVotes(Set<ReplicaId> yes, Set<ReplicaId> no)
        implements Function<ReplicaId, @Nullable Boolean> {
    @Override
    public @Nullable Boolean apply(ReplicaId member) {
        if (yes.contains(member)) return true;
        return no.contains(member) ? false : null;
    }
}
