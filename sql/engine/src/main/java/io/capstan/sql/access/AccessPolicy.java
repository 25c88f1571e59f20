package io.capstan.sql.access;

import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.field.Fields;
import io.capstan.sql.store.WaitLimit;
import java.util.List;

/// The users of a secure cluster, as one session sees them. Failures are SQL errors.
public interface AccessPolicy {
    /// The node's present copy.
    Roles roles();

    /// Waits until the copy has every change that any node has acknowledged.
    default void catchUp(WaitLimit limit) {}

    /// Applies all changes or none. The engine has checked that the session may make them. `fields`
    /// are those of the request; see [UndoRecord].
    void change(List<RoleChange> changes, Fields fields);

    /// The same as the node, since the changes may have taken the rights of the user.
    void settle(List<RoleChange> changes, Fields fields);

    /// `password` may already be a verifier in PostgreSQL's notation.
    PasswordVerifier verifier(String password);

    void auditSchemaChange(String description);

    void auditRefusal(String description);
}
