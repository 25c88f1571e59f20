package io.capstan.core.quorum;

import io.capstan.core.id.ReplicaId;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A rule that says which sets of replicas decide. Any two deciding sets of one rule share a
/// replica.
public interface Quorum {
    /// All replicas whose answers count, ascending.
    SortedSet<ReplicaId> members();

    /// Counts answers: true is yes, false is no, null is no answer yet. Only members are queried.
    VoteResult voteResult(Function<ReplicaId, @Nullable Boolean> answers);

    /// The greatest number that a quorum has reached, given each member's number (0 for none).
    /// [Long#MAX_VALUE] if there are no members, so that an empty half of a joint quorum does not
    /// hold back the other.
    long reached(ToLongFunction<ReplicaId> acknowledged);
}
