package io.capstan.core.request;

import io.capstan.core.Internal;

/// What a [Request] asks for. The cases of the public [Operation] are fixed, so new ones go here.
@Internal
public sealed interface NodeOperation permits Operation, ServiceCall {
    /// See [Operation#isLongPoll].
    default boolean isLongPoll() {
        return false;
    }

    default boolean isTransactional() {
        return false;
    }
}
