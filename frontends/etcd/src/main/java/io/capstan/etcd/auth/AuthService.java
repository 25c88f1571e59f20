package io.capstan.etcd.auth;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleNames;
import io.capstan.core.access.Roles;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.message.Auth;
import io.capstan.etcd.message.Auth.Permission;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Status;
import io.capstan.etcd.message.StatusException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The service `Auth`, on the users and roles of [Accounts].
///
/// etcd allows a user and a role of one name, and Capstan does not. So a role that is added here
/// gets the suffix `@etcd` in Capstan. Its role `root` may do everything.
public record AuthService(Keyspace keyspace, Accounts accounts, Access access, Tokens tokens) {
    private static final String SUFFIX = "@etcd";
    private static final String ROOT = RoleNames.ROOT;

    private Roles roles() {
        return accounts.roles();
    }

    public void enable(Call call, Header.Empty request, Bytes encoded) {
        requireRoot(call);
        Role root = roles().user(ROOT).orElseThrow(EtcdError.ROOT_USER_MISSING::exception);
        if (!rolesOf(root).contains(ROOT)) throw EtcdError.ROOT_ROLE_MISSING.exception();
        call.after(accounts.requireLogin(call, true), _ -> reply(call, request));
    }

    public void disable(Call call, Header.Empty request, Bytes encoded) {
        requireRoot(call);
        call.after(accounts.requireLogin(call, false), _ -> reply(call, request));
    }

    public void status(Call call, Header.Empty request, Bytes encoded) {
        reply(call, new Auth.StatusResponse(null, accounts.requiresLogin(), 1));
    }

    public void authenticate(Call call, Auth.Credentials request, Bytes encoded) {
        call.after(
                accounts.refresh(call),
                _ -> {
                    if (!accounts.requiresLogin()) throw EtcdError.AUTH_NOT_ENABLED.exception();
                    call.after(
                            tokens.issue(call, request.name(), request.password()),
                            token -> reply(call, new Auth.AuthenticateResponse(null, token)));
                });
    }

    /// Adding a built-in `root` sets its first password.
    public void addUser(Call call, Auth.UserAddRequest request, Bytes encoded) {
        requireRoot(call);
        String name = request.name();
        if (name.isEmpty()) throw EtcdError.USER_EMPTY.exception();
        boolean isNewRoot = isBuiltIn(name) && user(ROOT).password().isEmpty();
        if (!isNewRoot && roles().find(name).isPresent()) throw EtcdError.USER_EXISTS.exception();
        RoleChange create =
                isNewRoot
                        ? new RoleChange.SetPassword(name, Optional.empty())
                        : new RoleChange.Create(name, true);
        if (request.options() != null && request.options().noPassword())
            change(call, List.of(create));
        else
            call.after(
                    accounts.verifierOf(request.password()),
                    verifier ->
                            change(
                                    call,
                                    List.of(
                                            create,
                                            new RoleChange.SetPassword(
                                                    name, Optional.of(verifier)))));
    }

    public void getUser(Call call, Auth.NameRequest request, Bytes encoded) {
        if (!isOwnName(call, request.name())) requireRoot(call);
        reply(call, new Auth.RolesResponse(null, rolesOf(user(request.name()))));
    }

    private boolean isOwnName(Call call, String name) {
        return accounts.userOf(call).filter(user -> user.name().equals(name)).isPresent();
    }

    private boolean isBuiltIn(String name) {
        return name.equals(ROOT) && accounts.hasBuiltInRoot();
    }

    private boolean isIndispensable(String name) {
        return name.equals(ROOT) && accounts.requiresLogin();
    }

    private List<String> rolesOf(Role user) {
        Stream<String> builtIn = isBuiltIn(user.name()) ? Stream.of(ROOT) : Stream.empty();
        return Stream.concat(builtIn, user.memberOf().stream().map(AuthService::shown))
                .distinct()
                .sorted()
                .toList();
    }

    public void listUsers(Call call, Header.Empty request, Bytes encoded) {
        reply(call, new Auth.UsersResponse(null, names(call, true)));
    }

    public void listRoles(Call call, Header.Empty request, Bytes encoded) {
        reply(call, new Auth.RolesResponse(null, names(call, false)));
    }

    private List<String> names(Call call, boolean ofUsers) {

        requireRoot(call);
        return roles().all().stream()
                .filter(role -> role.canLogIn() == ofUsers)
                .map(role -> ofUsers ? role.name() : shown(role.name()))
                .distinct()
                .sorted()
                .toList();
    }

    public void deleteUser(Call call, Auth.NameRequest request, Bytes encoded) {
        requireRoot(call);
        if (isIndispensable(request.name())) throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
        change(call, List.of(new RoleChange.Drop(user(request.name()).name(), false)));
    }

    public void changePassword(Call call, Auth.Credentials request, Bytes encoded) {
        if (!accounts.requiresLogin() || !isOwnName(call, request.name())) requireRoot(call);
        String name = user(request.name()).name();
        call.after(
                accounts.verifierOf(request.password()),
                verifier ->
                        change(
                                call,
                                List.of(new RoleChange.SetPassword(name, Optional.of(verifier)))));
    }

    public void grantRole(Call call, Auth.GrantRoleRequest request, Bytes encoded) {
        requireRoot(call);
        String user = user(request.user()).name();
        boolean isNewRoot = request.role().equals(ROOT) && findRole(ROOT).isEmpty();
        List<RoleChange> changes =
                new ArrayList<>(isNewRoot && !isBuiltIn(user) ? creation(ROOT) : List.of());
        if (!isNewRoot || !isBuiltIn(user))
            changes.add(
                    new RoleChange.AddMembership(
                            user, isNewRoot ? ROOT + SUFFIX : role(request.role()).name()));
        change(call, changes);
    }

    public void revokeRole(Call call, Auth.RevokeRoleRequest request, Bytes encoded) {
        requireRoot(call);
        if (isIndispensable(request.name()) && request.role().equals(ROOT))
            throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
        Role user = user(request.name());
        String role =
                user.memberOf().stream()
                        .filter(each -> shown(each).equals(request.role()))
                        .findFirst()
                        .orElseThrow(EtcdError.ROLE_NOT_GRANTED::exception);
        change(call, List.of(new RoleChange.RemoveMembership(user.name(), role)));
    }

    public void addRole(Call call, Auth.NameRequest request, Bytes encoded) {
        requireRoot(call);
        if (request.name().isEmpty()) throw EtcdError.ROLE_EMPTY.exception();
        if (findRole(request.name()).isPresent()) throw EtcdError.ROLE_EXISTS.exception();
        change(call, creation(request.name()));
    }

    private static List<RoleChange> creation(String role) {
        RoleChange create = new RoleChange.Create(role + SUFFIX, false);
        return role.equals(ROOT)
                ? List.of(create, new RoleChange.AddGrant(role + SUFFIX, Grant.EVERYTHING))
                : List.of(create);
    }

    public void getRole(Call call, Auth.RoleRequest request, Bytes encoded) {
        boolean isOwn =
                accounts.userOf(call)
                        .filter(user -> rolesOf(user).contains(request.role()))
                        .isPresent();
        if (!isOwn) requireRoot(call);
        Role role = isBuiltIn(request.role()) ? user(ROOT) : role(request.role());
        reply(call, new Auth.RoleResponse(null, RolePermissions.of(roles(), role)));
    }

    public void deleteRole(Call call, Auth.RoleRequest request, Bytes encoded) {
        requireRoot(call);
        if (isIndispensable(request.role())) throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
        change(call, List.of(new RoleChange.Drop(role(request.role()).name(), false)));
    }

    public void grantPermission(Call call, Auth.GrantPermissionRequest request, Bytes encoded) {
        requireRoot(call);
        Permission permission = request.perm();
        if (permission == null || permission.type() == Auth.PermissionType.UNRECOGNIZED)
            throw EtcdError.PERMISSION_NOT_GIVEN.exception();
        Role role = role(request.name());
        Keys keys = normal(permission.keys());
        if (keys.key().isEmpty() || keys.isEmpty())
            throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
        change(call, RolePermissions.set(role, keys, permission.type()));
    }

    public void revokePermission(Call call, Auth.RevokePermissionRequest request, Bytes encoded) {
        requireRoot(call);
        Role role = role(request.role());
        Keys keys = normal(new Keys(request.key(), request.rangeEnd()));
        if (RolePermissions.of(roles(), role).stream().noneMatch(each -> each.keys().equals(keys)))
            throw EtcdError.PERMISSION_NOT_GRANTED.exception();
        List<RoleChange> changes = RolePermissions.set(role, keys, null);
        if (changes.isEmpty())
            throw refusal(
                    "this permission comes from a grant on several tables; use `capstan revoke`");
        change(call, changes);
    }

    private static Keys normal(Keys keys) {
        return keys.key().isEmpty() && !keys.isSingle() ? keys.from(Keys.ZERO) : keys;
    }

    private Role user(String name) {
        return roles().user(name).orElseThrow(EtcdError.USER_NOT_FOUND::exception);
    }

    private Role role(String name) {
        return findRole(name).orElseThrow(EtcdError.ROLE_NOT_FOUND::exception);
    }

    private Optional<Role> findRole(String name) {
        return roles().find(name + SUFFIX)
                .or(() -> roles().find(name))
                .filter(role -> !role.canLogIn());
    }

    private static String shown(String role) {
        return role.endsWith(SUFFIX) ? role.substring(0, role.length() - SUFFIX.length()) : role;
    }

    private void requireRoot(Call call) {

        access.require(call, Grant.EVERYTHING);
    }

    private static StatusException refusal(String reason) {
        return new StatusException(new Status(Status.FAILED_PRECONDITION, "capstan: " + reason));
    }

    private void change(Call call, List<RoleChange> changes) {
        call.after(
                changes.isEmpty() ? Promise.done() : accounts.change(call, changes),
                _ -> reply(call, new Header.Empty()));
    }

    private void reply(Call call, Record response) {
        call.reply(Math.max(1, keyspace.seenRevision()), response);
    }
}
