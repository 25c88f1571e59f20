package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleNames;
import io.capstan.core.access.Roles;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The roles of the cluster as SQL sees them: with PostgreSQL's predefined ones, oids and
/// attributes.
///
/// The first superuser is stored as `root`. An insecure cluster lets every name log in that is no
/// role, and such a session knows the first superuser by its own name. All methods take and return
/// stored names, except [#shown] and [#stored].
public record RoleGraph(Roles roles, String firstName) {
    public static final String FIRST = RoleNames.ROOT;
    public static final String DATABASE_OWNER = "pg_database_owner";
    public static final String READ_ALL_DATA = "pg_read_all_data";
    public static final String WRITE_ALL_DATA = "pg_write_all_data";
    public static final String READ_ALL_STATS = "pg_read_all_stats";
    public static final String READ_ALL_HISTORY = "pg_read_all_history";
    public static final String SIGNAL_BACKEND = "pg_signal_backend";
    public static final int FIRST_OID = 10;
    private static final int FIRST_DERIVED_OID = 1 << 30;

    private record Predefined(String name, int oid) {}

    private static final List<Predefined> PREDEFINED =
            List.of(
                    new Predefined(DATABASE_OWNER, 6171),
                    new Predefined(READ_ALL_DATA, 6181),
                    new Predefined(WRITE_ALL_DATA, 6182),
                    new Predefined("pg_monitor", 3373),
                    new Predefined("pg_read_all_settings", 3374),
                    new Predefined(READ_ALL_STATS, 3375),
                    new Predefined("pg_stat_scan_tables", 3377),
                    new Predefined("pg_read_server_files", 4569),
                    new Predefined("pg_write_server_files", 4570),
                    new Predefined("pg_execute_server_program", 4571),
                    new Predefined(SIGNAL_BACKEND, 4200),
                    new Predefined("pg_checkpoint", 4544),
                    new Predefined(READ_ALL_HISTORY, 12_949));

    public String shown(String role) {
        return role.equals(FIRST) ? firstName : role;
    }

    public String stored(String name) {
        return name.equals(firstName) ? FIRST : name;
    }

    public List<String> all() {
        return Stream.concat(
                        PREDEFINED.stream().map(Predefined::name),
                        roles.all().stream().map(Role::name))
                .distinct()
                .toList();
    }

    public boolean exists(String role) {
        return roles.find(role).isPresent() || isPredefined(role);
    }

    /// The stored name of a role that must exist.
    public String require(String name) {
        if (exists(stored(name))) return stored(name);
        throw undefined(name);
    }

    public static SqlException undefined(String name) {
        return SqlErrors.of(SqlState.UNDEFINED_OBJECT, "role \"%s\" does not exist", name);
    }

    public static boolean isPredefined(String role) {
        return PREDEFINED.stream().anyMatch(each -> each.name().equals(role));
    }

    /// Roles are known by name only, so the oid is derived from the name. PUBLIC has 0.
    public static int oid(String role) {
        if (role.equals(FIRST)) return FIRST_OID;
        for (Predefined each : PREDEFINED) if (each.name().equals(role)) return each.oid();
        if (role.isEmpty()) return 0;
        // Unlike `hashCode`, FNV-1a does not give names such as `user1a` and `user2B` the same
        // number.
        int hash = role.chars().reduce(0x811c9dc5, (sum, letter) -> (sum ^ letter) * 0x01000193);
        return (hash & Integer.MAX_VALUE) | FIRST_DERIVED_OID;
    }

    public static boolean isDerived(long oid) {
        return oid >= FIRST_DERIVED_OID;
    }

    public Optional<String> withOid(long oid) {
        return all().stream().filter(role -> oid(role) == oid).findFirst();
    }

    public boolean canLogIn(String role) {
        return roles.user(role).isPresent();
    }

    public boolean isSuperuser(String role) {
        return role.equals(FIRST) || roles.permissions(role).include(Grant.EVERYTHING);
    }

    /// For `createdb`, `createrole`, `replication` and `bypassrls`, which no member inherits.
    public boolean has(String role, String flag) {
        return role.equals(FIRST) || attribute(role, flag).isPresent();
    }

    public Optional<String> attribute(String role, String name) {
        return Optional.ofNullable(roles.attributes(role).get(name));
    }

    public boolean inherits(String role) {
        return attribute(role, Roles.NO_INHERIT).isEmpty();
    }

    /// The roles that it is a direct member of.
    public List<String> memberOf(String role) {
        if (role.equals("pg_monitor"))
            return List.of("pg_read_all_settings", READ_ALL_STATS, "pg_stat_scan_tables");
        List<String> found =
                new ArrayList<>(roles.find(role).map(Role::memberOf).orElse(List.of()));
        for (String attribute : roles.attributes(role).keySet())
            if (attribute.startsWith(Roles.MEMBER_OF))
                found.add(attribute.substring(Roles.MEMBER_OF.length()));
        return found;
    }

    public boolean hasAdminOption(String member, String role) {
        return attribute(member, Roles.ADMIN_OF + role).isPresent();
    }

    /// The role and all that it can become with SET ROLE, the nearest first.
    public Set<String> memberships(String role) {
        return reachable(role, _ -> true);
    }

    /// The role and all whose privileges it has, the nearest first.
    public Set<String> inherited(String role) {
        return reachable(role, this::inherits);
    }

    public boolean isMember(String member, String role) {
        return isSuperuser(member) || memberships(member).contains(role);
    }

    public boolean isAdmin(String member, String role) {
        return isSuperuser(member)
                || memberships(member).stream().anyMatch(each -> hasAdminOption(each, role));
    }

    private Set<String> reachable(String role, Predicate<String> follows) {
        Set<String> found = new LinkedHashSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(role));
        while (!open.isEmpty()) {
            String next = open.remove();
            if (found.add(next) && follows.test(next)) open.addAll(memberOf(next));
        }
        return found;
    }
}
