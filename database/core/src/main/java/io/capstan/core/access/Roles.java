package io.capstan.core.access;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// All roles of a cluster at one time. Immutable.
public final class Roles {
    /// Those of a new cluster.
    public static final Roles INITIAL =
            new Roles(
                    List.of(
                            new Role(
                                    RoleNames.ROOT,
                                    true,
                                    Optional.empty(),
                                    List.of(),
                                    List.of(Grant.EVERYTHING))));

    private final SortedMap<String, Role> byName = new TreeMap<>();

    public Roles(Collection<Role> roles) {
        for (Role role : roles) byName.put(role.name(), role);
    }

    /// Ordered by name.
    public List<Role> all() {
        return List.copyOf(byName.values());
    }

    public Optional<Role> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /// The role of this name, if it can log in.
    public Optional<Role> user(String name) {
        return find(name).filter(Role::canLogIn);
    }

    /// The role itself, and those that it is a member of, directly or not.
    public List<Role> withInherited(String name) {
        return withInherited(byName, name);
    }

    /// The same among roles that are being edited.
    public static List<Role> withInherited(Map<String, Role> byName, String name) {
        Map<String, Role> found = new LinkedHashMap<>();
        ArrayDeque<String> open = new ArrayDeque<>(List.of(name));
        while (!open.isEmpty()) {
            Role next = byName.get(open.remove());
            if (next != null && found.put(next.name(), next) == null) open.addAll(next.memberOf());
        }
        return List.copyOf(found.values());
    }

    public Permissions permissions(String name) {
        return new Permissions(
                withInherited(name).stream()
                        .flatMap(role -> role.grants().stream())
                        .distinct()
                        .toList());
    }
}
