package io.capstan.etcd.auth;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.message.Auth.Permission;
import io.capstan.etcd.message.Auth.PermissionType;
import io.capstan.etcd.message.Keys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// etcd's permissions as parts of Capstan's roles. One for a prefix is a grant on the keyspace's
/// table. Grants know no single keys or other ranges, so these are attributes of the role.
final class RolePermissions {
    private static final String ATTRIBUTE = "etcd keys ";

    private RolePermissions() {}

    /// The role's own permissions, ordered by key.
    static List<Permission> of(Roles roles, Role role) {
        Map<Keys, PermissionType> found =
                new TreeMap<>(Comparator.comparing(Keys::key).thenComparing(Keys::end));
        for (Grant grant : role.grants())
            for (PermissionType type : List.of(PermissionType.READ, PermissionType.WRITE))
                if (grant.includes(grant(privileges(type).getFirst(), grant.prefix())))
                    found.merge(
                            Keys.withPrefix(grant.prefix()),
                            type,
                            (one, other) -> one == other ? one : PermissionType.READWRITE);
        roles.attributes(role.name())
                .forEach((name, type) -> {
                    if (name.startsWith(ATTRIBUTE))
                        found.put(keysOf(name), PermissionType.valueOf(type));
                });
        return found.entrySet().stream()
                .map(each ->
                        new Permission(each.getValue(), each.getKey().key(), each.getKey().end()))
                .toList();
    }

    static List<Privilege> privileges(PermissionType type) {
        return switch (type) {
            case READ -> List.of(Privilege.READ);
            case WRITE -> List.of(Privilege.WRITE);
            case READWRITE -> List.of(Privilege.READ, Privilege.WRITE);
            case UNRECOGNIZED -> List.of();
        };
    }

    /// Gives the role exactly this permission on the keys, or none if `type` is null.
    static List<RoleChange> set(Role role, Keys keys, @Nullable PermissionType type) {
        Bytes prefix = keys.equals(Keys.ALL) ? Bytes.EMPTY : keys.key();
        if (!keys.equals(Keys.withPrefix(prefix)))
            return List.of(
                    new RoleChange.SetAttribute(
                            role.name(),
                            ATTRIBUTE + keys.key().hex() + "-" + keys.end().hex(),
                            Optional.ofNullable(type).map(PermissionType::name)));
        List<RoleChange> changes = new ArrayList<>();
        for (Privilege privilege : privileges(PermissionType.READWRITE)) {
            Grant grant = grant(privilege, prefix);
            if (type != null && privileges(type).contains(privilege))
                changes.add(new RoleChange.AddGrant(role.name(), grant));
            else if (role.grants().contains(grant)) remove(role, grant, changes);
        }
        return changes;
    }

    /// Capstan refuses to remove a grant that a wider one includes, which etcd allows. So the wider
    /// ones go first, widest first, and come back in the same atomic change.
    private static void remove(Role role, Grant grant, List<RoleChange> changes) {
        List<Grant> wider =
                role.grants().stream()
                        .filter(each ->
                                each.tables().equals(grant.tables())
                                        && each.privilege() == grant.privilege()
                                        && each.includes(grant))
                        .sorted(Comparator.comparing(Grant::prefix))
                        .toList();
        for (Grant each : wider) changes.add(new RoleChange.RemoveExactGrant(role.name(), each));
        for (Grant each : wider)
            if (!each.equals(grant)) changes.add(new RoleChange.AddGrant(role.name(), each));
    }

    static Grant grant(Privilege privilege, Bytes prefix) {
        return new Grant(privilege, Keyspace.TABLE, prefix);
    }

    private static Keys keysOf(String attribute) {
        int dash = attribute.indexOf('-');
        return new Keys(
                Bytes.wrap(HexFormat.of().parseHex(attribute, ATTRIBUTE.length(), dash)),
                Bytes.wrap(HexFormat.of().parseHex(attribute.substring(dash + 1))));
    }
}
