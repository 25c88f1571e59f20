package io.capstan.serving.access;

import io.capstan.client.Promise;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.request.NodeOutcome;
import io.capstan.serving.session.User;
import java.util.List;
import java.util.Optional;

/// The cluster's users and their grants, as this node knows them.
public interface Users {
    /// The user of a client that gave no name to a node without security.
    User ANYONE = new User("");

    /// If not, nobody logs in, everything is allowed, and there are no roles.
    boolean isSecure();

    /// Why the user may not do this; empty if it may. A denial goes to the audit log. Ask for every
    /// request: it is cheap, and a grant may have been revoked.
    Optional<String> denial(User user, RemoteClient client, Grant needed);

    /// For decisions that are no denials, such as which tables to list. None for a dropped user.
    Permissions permissions(User user);

    /// Also if a later user has its name.
    default boolean isDropped(User user) {
        return false;
    }

    Roles roles();

    /// Changes users and roles as `user`, who needs the right to. It is audited.
    Promise<NodeOutcome> changeRoles(User user, RemoteClient client, List<RoleChange> changes);

    /// What to store for a password. It is computed off the loop, or fails with `NodeBusy`.
    Promise<PasswordVerifier> verifierOf(String password);

    /// The user and secret of an access key; empty if it is unknown or revoked.
    Optional<KeyOwner> accessKey(String id);

    /// Records a refused login in the audit log.
    void loginRefused(String name, RemoteClient client, String reason);

    record KeyOwner(User user, String secret) {
        @Override
        public String toString() {
            return user.name();
        }
    }
}
