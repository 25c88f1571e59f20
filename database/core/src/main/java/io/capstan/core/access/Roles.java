package io.capstan.core.access;

import io.capstan.core.Internal;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/// All roles of a cluster at one time. Immutable.
public final class Roles {
    /// The attribute of a role that has only its own grants, whatever it is a member of.
    public static final String NO_INHERIT = "noinherit";

    /// The attribute of a role whose members do not inherit its [Grant#EVERYTHING].
    public static final String SOLE_SUPERUSER = "sole superuser";

    /// Followed by a role's name: the attribute of a member who may grant that membership.
    public static final String ADMIN_OF = "admin of ";

    /// Followed by a role's name: the attribute of a member who does not inherit [Grant#EVERYTHING]
    /// through it.
    public static final String PLAIN_MEMBER_OF = "plain member of ";

    /// Followed by one of SQL's predefined roles: the attribute of its members.
    public static final String MEMBER_OF = "member of ";

    /// The attribute of a role to which no row-level security applies.
    public static final String BYPASS_RLS = "bypassrls";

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

    private final SortedMap<String, SortedMap<String, String>> attributes = new TreeMap<>();

    private final RoleHistory history;

    public Roles(Collection<Role> roles) {
        this(roles, new TreeMap<>());
    }

    public Roles(Collection<Role> roles, SortedMap<String, SortedMap<String, String>> attributes) {
        this(roles, attributes, RoleHistory.NONE);
    }

    private Roles(
            Collection<Role> roles,
            SortedMap<String, SortedMap<String, String>> attributes,
            RoleHistory history) {
        this.history = history;
        for (Role role : roles) byName.put(role.name(), role);
        attributes.forEach((name, own) -> this.attributes.put(name, new TreeMap<>(own)));
    }

    /// What SQL says of a role beyond its login and grants, such as `createdb`, by name.
    public SortedMap<String, String> attributes(String name) {
        return Collections.unmodifiableSortedMap(
                attributes.getOrDefault(name, Collections.emptySortedMap()));
    }

    /// The role itself, and those whose grants it has.
    public List<Role> withEffective(String name) {
        BiPredicate<String, String> inherits =
                (member, role) -> !attributes(member).containsKey(NO_INHERIT);
        List<Role> withAllGrants =
                reachable(
                        byName,
                        name,
                        inherits.and((member, role) ->
                                !attributes(member).containsKey(PLAIN_MEMBER_OF + role)));
        return reachable(byName, name, inherits).stream()
                .map(role ->
                        role.name().equals(name)
                                        || (!attributes(role.name()).containsKey(SOLE_SUPERUSER)
                                                && withAllGrants.contains(role))
                                ? role
                                : withoutEverything(role))
                .toList();
    }

    private static Role withoutEverything(Role role) {
        return role.withGrants(
                role.grants().stream().filter(grant -> !grant.equals(Grant.EVERYTHING)).toList());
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
        return reachable(byName, name, (member, role) -> true);
    }

    private static List<Role> reachable(
            Map<String, Role> byName, String name, BiPredicate<String, String> inherits) {
        Map<String, Role> found = new LinkedHashMap<>();
        ArrayDeque<String> open = new ArrayDeque<>(List.of(name));
        while (!open.isEmpty()) {
            Role next = byName.get(open.remove());
            if (next != null && found.put(next.name(), next) == null)
                next.memberOf().stream()
                        .filter(other -> inherits.test(next.name(), other))
                        .forEach(open::add);
        }
        return List.copyOf(found.values());
    }

    public Permissions permissions(String name) {
        return new Permissions(
                withEffective(name).stream()
                        .flatMap(role -> role.grants().stream())
                        .distinct()
                        .toList());
    }

    @Internal
    public RoleHistory history() {
        return history;
    }

    @Internal
    public Roles withHistory(RoleHistory other) {
        return new Roles(byName.values(), attributes, other);
    }
}
