package io.capstan.server.gateway;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.Requester;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.LocalNode;
import io.capstan.client.net.security.Passwords;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.trace.TraceContext;
import io.capstan.server.security.AuditLog;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.access.Users;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.cluster.NodeBusy;
import io.capstan.serving.node.PortAccess;
import io.capstan.serving.node.SessionPool;
import io.capstan.serving.session.User;
import java.util.List;
import java.util.Optional;

/// The users of a secure node, for the gateway of one port.
record SecureUsers(
        GatewayKind kind, NodeSecurity security, LocalNode node, NodeId self, GatewayLoop loop)
        implements Users {
    private static final Permissions NONE = new Permissions(List.of());

    static PortAccess portAs(Caller caller, Optional<NodeSecurity> security, LocalNode node) {
        LocalNode acting =
                security.map(secure -> secure.access().actingAs(caller, node)).orElse(node);
        return new PortAccess(
                acting.requestPort().orElseThrow(),
                client -> acting.connect(client, _ -> {}),
                acting::disconnect);
    }

    @Override
    public boolean isSecure() {
        return true;
    }

    @Override
    public Optional<String> denial(User user, RemoteClient client, Grant needed) {
        if (!permissions(user).include(needed))
            return security.access()
                    .denial(caller(user.name(), client), needed)
                    .or(() -> Optional.of(Permissions.denial(user.name(), needed)));
        if (client instanceof SecureClient secure) secure.proved();
        return Optional.empty();
    }

    @Override
    public Permissions permissions(User user) {
        return isDropped(user) ? NONE : security.roles().permissions(user.name()).orElse(NONE);
    }

    @Override
    public boolean isDropped(User user) {
        return roles().find(user.name()).isEmpty()
                || !security.roles().created(user.name()).equals(user.created());
    }

    @Override
    public Roles roles() {
        return security.roles().current();
    }

    @Override
    public Promise<NodeOutcome> changeRoles(
            User user, RemoteClient client, List<RoleChange> changes) {
        if (isDropped(user))
            return Promise.of(
                    new Refusal(
                            ErrorCode.PERMISSION_DENIED,
                            user.name() + " was dropped; log in again"));
        var sessions =
                new SessionPool(
                        loop,
                        portAs(caller(user.name(), client), Optional.of(security), node),
                        self);
        var request =
                new ClientRequest(
                        TableId.SYSTEM,
                        ShardId.NONE,
                        List.of(Consistency.LINEARIZABLE),
                        new AdminOperation.ChangeRoles(changes),
                        TraceContext.NONE,
                        Cluster.DEADLINE);
        Promise<NodeOutcome> changed = new Promise<>();
        sessions.submit(request, Requester.FOREGROUND, changed::complete);
        return changed.always(sessions::close);
    }

    /// A password that cannot be used gets an invalid verifier, which the change then refuses.
    @Override
    public Promise<PasswordVerifier> verifierOf(String password) {
        var invalid = new PasswordVerifier(0, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);
        return loop.offload(() -> Passwords.verifier(password))
                .recover(
                        RuntimeException.class,
                        why -> why instanceof NodeBusy ? Promise.failed(why) : Promise.of(invalid));
    }

    @Override
    public Optional<KeyOwner> accessKey(String id) {
        return security.roles()
                .accessKey(id)
                .map(key ->
                        new KeyOwner(
                                security.logins().user(key.user()),
                                key.secret(security.access().sealing().keys())));
    }

    @Override
    public void loginRefused(String name, RemoteClient client, String reason) {
        security.audit().record(AuditLog.Event.LOGIN_REFUSED, caller(name, client), reason);
    }

    private Caller caller(String user, RemoteClient client) {
        return new Caller(user, kind.word(), client.address());
    }
}
