package io.capstan.core.quorum;

import java.util.Optional;

/// The name that [ReplicaCount] had at first; programs that use it go on working.
///
/// It has no default method: one would have its constants read before those of [ReplicaCount] are
/// there.
///
/// @deprecated use [ReplicaCount]
@Deprecated
public sealed interface Replies permits ReplicaCount {
    int MOST = ReplicaCount.MAX;
    Replies AS_TABLE = ReplicaCount.AS_TABLE;
    Replies ONE = ReplicaCount.ONE;
    Replies MAJORITY = ReplicaCount.MAJORITY;
    Replies ALL = ReplicaCount.ALL;

    int number();

    ReplicaCount.Kind kind();

    /// The same number under its present name.
    ReplicaCount toReplicaCount();

    static Replies exactly(int number) {
        return ReplicaCount.exactly(number);
    }

    static Optional<Replies> ofWord(String word) {
        return ReplicaCount.parse(word).map(count -> count);
    }

    int among(int replicas, Replies usual);

    int among(int replicas);
}
