package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import java.util.List;
import java.util.Optional;

/// The answer to a request about jobs that starts none. A refusal may only mean that this node's
/// catalog is old, so it is given once the system group has confirmed the rows that it rests on.
record JobChange(
        Bytes key,
        Bytes value,
        List<Condition> conditions,
        List<Mutation> mutations,
        Optional<Refusal> refusalIfUnchanged)
        implements ClusterOperation {
    @Override
    public Optional<Refusal> refusalAfterChange(Bytes changed, Optional<Bytes> actual) {
        return Optional.empty();
    }
}
