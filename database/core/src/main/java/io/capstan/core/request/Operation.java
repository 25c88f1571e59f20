package io.capstan.core.request;

/// The operation of a request: a write ([Command]), a read ([Query]), the commit of a transaction
/// ([CommitRequest]), or an administrative operation ([AdminOperation]).
@SuppressWarnings("deprecation") // its first name is an interface of it
public sealed interface Operation extends Ask
        permits Command, Query, AdminOperation, CommitRequest {
    /// Whether the operation belongs to a transaction.
    default boolean isTransactional() {
        return false;
    }
}
