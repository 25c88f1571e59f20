package io.capstan.etcd.auth;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Roles;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.message.Auth.Permission;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Keys;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Decides what the user of a call may do with the keys. Several permissions together can cover a
/// range.
public final class Access {
    private static final Grant ADMINISTER = Grant.on(Privilege.ADMINISTER, Keyspace.TABLE);

    private final Accounts accounts;

    /// Each user's permissions in the order of their keys, as long as the roles are `roles`.
    private final Map<String, List<Permission>> byUser = new TreeMap<>();

    private Roles roles = Roles.INITIAL;

    public Access(Accounts accounts) {
        this.accounts = accounts;
    }

    public boolean isUnrestricted(Call call) {
        return covers(call, Privilege.READ, Keys.ALL) && covers(call, Privilege.WRITE, Keys.ALL);
    }

    public boolean allows(Call call, Privilege privilege, Keys keys) {
        return covers(call, privilege, keys)
                || has(call, RolePermissions.grant(privilege, Bytes.EMPTY));
    }

    public void require(Call call, Privilege privilege, Keys keys) {
        if (!allows(call, privilege, keys)) throw EtcdError.PERMISSION_DENIED.exception();
    }

    /// For a key that is allowed: the next one that may not be, or nothing if all later ones are.
    public Bytes allowedUntil(Call call, Privilege privilege, Bytes key) {
        if (allows(call, privilege, Keys.ALL.from(key))) return Bytes.EMPTY;
        Bytes until = key.concat(Keys.ZERO);
        for (Permission permission : permissions(call))
            if (gives(permission, privilege) && permission.keys().contains(until))
                until = permission.keys().until();
        return until;
    }

    /// For what names no key, such as a new lease.
    public void requireSome(Call call, Privilege privilege) {
        if (accounts.requiresLogin()
                && permissions(call).stream().noneMatch(each -> gives(each, privilege)))
            require(call, privilege, Keys.ALL);
    }

    public void requireAdministrator(Call call) {
        require(call, ADMINISTER);
    }

    void require(Call call, Grant needed) {
        if (!has(call, needed)) throw EtcdError.PERMISSION_DENIED.exception();
    }

    private boolean has(Call call, Grant needed) {
        return accounts.has(call, needed);
    }

    private boolean covers(Call call, Privilege privilege, Keys keys) {
        if (!accounts.requiresLogin()) return true;
        Bytes uncovered = keys.key();
        Bytes until = keys.until();
        for (Permission permission : permissions(call)) {
            if (!gives(permission, privilege) || !permission.keys().contains(uncovered)) continue;
            uncovered = permission.keys().until();
            if (uncovered.isEmpty() || (!until.isEmpty() && uncovered.compareTo(until) >= 0))
                return true;
        }
        return false;
    }

    private static boolean gives(Permission permission, Privilege privilege) {
        return RolePermissions.privileges(permission.type()).contains(privilege);
    }

    @SuppressWarnings("ReferenceEquality") // roles are immutable, and replaced when they change
    private List<Permission> permissions(Call call) {
        if (roles != accounts.roles()) byUser.clear();
        roles = accounts.roles();
        if (accounts.userOf(call).isEmpty()) return List.of();
        return byUser.computeIfAbsent(
                call.user().name(),
                name ->
                        roles.withEffective(name).stream()
                                .flatMap(role -> RolePermissions.of(roles, role).stream())
                                .sorted(Comparator.comparing(Permission::key))
                                .toList());
    }
}
