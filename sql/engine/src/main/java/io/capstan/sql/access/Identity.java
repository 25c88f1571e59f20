package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.Roles;
import io.capstan.sql.schema.AclItem;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// One role with all that follows from its memberships. Immutable.
///
/// @param inherited the roles whose privileges it has, itself first
/// @param byName its grants on names of tables
public record Identity(
        String role,
        boolean isSuperuser,
        boolean bypassesRowSecurity,
        Set<String> inherited,
        Permissions byName) {
    /// Known without a look at the roles.
    public static final Identity FIRST =
            new Identity(
                    RoleGraph.FIRST,
                    true,
                    true,
                    Collections.singleton(RoleGraph.FIRST),
                    new Permissions(List.of(Grant.EVERYTHING)));

    public static Identity of(String role, RoleGraph graph) {
        if (role.equals(RoleGraph.FIRST)) return FIRST;
        if (!role.equals(AclItem.PUBLIC) && !graph.exists(role)) return withoutRights(role);
        boolean isSuperuser = graph.isSuperuser(role);
        Set<String> inherited = graph.inherited(role);
        inherited.add(AclItem.PUBLIC);
        return new Identity(
                role,
                isSuperuser,
                isSuperuser || graph.has(role, Roles.BYPASS_RLS),
                Collections.unmodifiableSet(inherited),
                graph.roles().permissions(role));
    }

    /// For a role that was dropped, or has lost its login, during a session. It does not count as
    /// PUBLIC.
    static Identity withoutRights(String role) {
        return new Identity(role, false, false, Collections.emptySet(), new Permissions(List.of()));
    }

    public boolean hasPrivilegesOf(String other) {
        return isSuperuser || inherited.contains(other);
    }
}
