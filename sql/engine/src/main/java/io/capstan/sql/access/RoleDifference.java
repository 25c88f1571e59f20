package io.capstan.sql.access;

import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the changes that lead from one state of the roles to another. They touch nothing that is
/// equal in both, so they leave alone what other sessions have changed meanwhile.
final class RoleDifference {
    private final List<RoleChange> changes = new ArrayList<>();

    private RoleDifference() {}

    static List<RoleChange> between(Roles from, Roles to) {
        var difference = new RoleDifference();
        // All removals come first, so that memberships form no cycle on the way.
        for (Role role : from.all())
            to.find(role.name()).ifPresent(wanted -> difference.remove(role, wanted));
        for (Role role : from.all())
            if (to.find(role.name()).isEmpty())
                difference.changes.add(new RoleChange.Drop(role.name(), true));
        for (Role role : to.all())
            if (from.find(role.name()).isEmpty())
                difference.changes.add(new RoleChange.Create(role.name(), false));
        for (Role wanted : to.all()) {
            String name = wanted.name();
            difference.add(
                    from.find(name)
                            .orElse(new Role(name, false, Optional.empty(), List.of(), List.of())),
                    wanted);
            difference.setAttributes(name, from.attributes(name), to.attributes(name));
        }
        return difference.changes;
    }

    /// A grant can be removed only while no wider one is held, so all are given anew.
    private void remove(Role role, Role wanted) {
        if (!role.grants().equals(wanted.grants()))
            role.grants().stream()
                    .sorted(
                            Comparator.comparingLong(grant ->
                                    role.grants().stream()
                                            .filter(wider -> wider.includes(grant))
                                            .count()))
                    .forEach(grant ->
                            changes.add(new RoleChange.RemoveExactGrant(role.name(), grant)));
        for (String other : role.memberOf())
            if (!wanted.memberOf().contains(other))
                changes.add(new RoleChange.RemoveMembership(role.name(), other));
    }

    private void add(Role role, Role wanted) {
        String name = role.name();
        if (role.canLogIn() != wanted.canLogIn())
            changes.add(new RoleChange.SetLogin(name, wanted.canLogIn()));
        if (!role.password().equals(wanted.password()))
            changes.add(new RoleChange.SetPassword(name, wanted.password()));
        if (!role.grants().equals(wanted.grants()))
            wanted.grants().forEach(grant -> changes.add(new RoleChange.AddGrant(name, grant)));
        for (String other : wanted.memberOf())
            if (!role.memberOf().contains(other))
                changes.add(new RoleChange.AddMembership(name, other));
    }

    private void setAttributes(String role, Map<String, String> from, Map<String, String> to) {
        Stream.concat(from.keySet().stream(), to.keySet().stream())
                .distinct()
                .filter(name -> !RoleTimes.isTime(name))
                .filter(name -> !Objects.equals(from.get(name), to.get(name)))
                .forEach(name ->
                        changes.add(
                                new RoleChange.SetAttribute(
                                        role, name, Optional.ofNullable(to.get(name)))));
    }
}
