package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import java.util.List;
import java.util.Optional;

/// An operation on the whole cluster, as one conditional change of the system table: a pure
/// function of the catalog and the request.
sealed interface ClusterOperation
        permits TableCreation,
                TableAlteration,
                TableRemoval,
                TableRenaming,
                JobCreation,
                JobStart,
                JobChange,
                VersionRaise,
                RoleUpdate {
    /// What must still hold when the change is applied.
    List<Condition> conditions();

    List<Mutation> mutations();

    /// The row that is returned on success, and its value.
    Bytes key();

    Bytes value();

    /// Why the operation is no longer possible now that the row of `changed` is `actual`; empty if
    /// it only has to be worked out again.
    Optional<Refusal> refusalAfterChange(Bytes changed, Optional<Bytes> actual);

    /// Whether its answer has an id that a second run would choose anew.
    default boolean takesNewId() {
        return this instanceof TableCreation
                || this instanceof JobCreation
                || this instanceof JobStart;
    }

    /// The answer instead of the row, once the conditions have held.
    default Optional<Refusal> refusalIfUnchanged() {
        return Optional.empty();
    }
}
