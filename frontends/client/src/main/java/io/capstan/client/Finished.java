package io.capstan.client;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Outcome;

/// The name that [RequestResult] had at first; programs that use it go on working.
///
/// @deprecated use [RequestResult]
@Deprecated
public sealed interface Finished permits RequestResult {
    long ticket();

    Outcome outcome();

    int attempts();

    Consistency level();

    NodeId contact();

    long tookNanos();

    Finished with(Outcome words);
}
