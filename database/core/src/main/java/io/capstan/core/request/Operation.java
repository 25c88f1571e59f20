package io.capstan.core.request;

import io.capstan.core.Internal;

/// The operation of a request: a write ([Command]), a read ([Query]), the commit of a transaction
/// ([CommitRequest]), or an administrative operation ([AdminOperation]).
@SuppressWarnings("deprecation") // its first name is an interface of it
public sealed interface Operation extends Ask, NodeOperation
        permits Command, Query, AdminOperation, CommitRequest {
    /// Whether a replica may hold the operation back on purpose, so that its time says nothing
    /// about load or failures.
    @Internal
    @Override
    default boolean isLongPoll() {
        return this instanceof FeedPoll || FeedPoll.waitNanos(this) > 0;
    }

    /// Whether the operation belongs to a transaction.
    @Override
    default boolean isTransactional() {
        return false;
    }
}
