package io.capstan.sql.api;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The replication slots of the cluster. Many threads call it at once. It checks no rights, and
/// throws a `KvException` if the cluster does not answer.
public interface SqlSlots {
    /// Those of all databases, by name. While the node has no majority they may be out of date.
    List<ReplicationSlot> all();

    /// False if another slot has its name.
    boolean add(ReplicationSlot slot, String owner);

    /// Changes the slot with this name atomically, and returns the result; empty if there is none.
    /// `change` may be called several times.
    Optional<ReplicationSlot> update(String name, UnaryOperator<ReplicationSlot> change);

    /// False if it is no longer as `expected`.
    boolean remove(ReplicationSlot expected);
}
