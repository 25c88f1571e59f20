package io.capstan.sql.store;

/// The delivery of a keyspace's notifications to one inbox.
@FunctionalInterface
public interface KvSubscription {
    /// Never waits.
    void close();
}
