package io.capstan.etcd.auth;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.etcd.call.Call;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.session.User;
import java.util.List;
import java.util.Optional;

/// The users and roles that etcd's clients see. What a method throws or fails with is for
/// [Call#fail].
public sealed interface Accounts permits ClusterAccounts, OwnAccounts {
    static Accounts of(GatewayNode node) {
        return node.users().isSecure() ? new ClusterAccounts(node.users()) : new OwnAccounts(node);
    }

    /// Ends once the other methods are recent enough for this call.
    Promise<Nothing> refresh(Call call);

    /// If not, everybody may do everything.
    boolean requiresLogin();

    Promise<Nothing> requireLogin(Call call, boolean isRequired);

    /// Whether `root` always exists and may do everything, without having a role.
    boolean hasBuiltInRoot();

    Roles roles();

    /// The user of the call; empty if it was dropped, also if a later user has its name.
    Optional<Role> userOf(Call call);

    boolean has(Call call, Grant needed);

    Promise<Nothing> change(Call call, List<RoleChange> changes);

    Optional<User> certifiedUser(Call call);

    Promise<PasswordVerifier> verifierOf(String password);

    Promise<Nothing> logIn(Call call, String name, String password);
}
