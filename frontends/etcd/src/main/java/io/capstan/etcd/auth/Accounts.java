package io.capstan.etcd.auth;

import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.etcd.call.Call;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.session.User;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The users and roles that etcd's clients see. A call that fails here is closed with its error,
/// and its continuation does not run.
public sealed interface Accounts permits ClusterAccounts, OwnAccounts {
    static Accounts of(GatewayNode node) {
        return node.users().isSecure() ? new ClusterAccounts(node.users()) : new OwnAccounts(node);
    }

    /// Runs `then` once the other methods are recent enough for this call.
    void refresh(Call call, Runnable then);

    /// If not, everybody may do everything.
    boolean requiresLogin();

    void requireLogin(Call call, boolean isRequired, Runnable then);

    /// Whether `root` always exists and may do everything, without having a role.
    boolean hasBuiltInRoot();

    Roles roles();

    boolean has(Call call, Grant needed);

    void change(Call call, List<RoleChange> changes, Runnable then);

    Optional<User> certifiedUser(Call call);

    void verifierOf(Call call, String password, Consumer<PasswordVerifier> then);

    void logIn(Call call, String name, String password, Runnable then);
}
