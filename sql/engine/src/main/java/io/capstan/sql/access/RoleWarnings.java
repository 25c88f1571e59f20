package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.SchemaDefinition;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Warns where a GRANT or REVOKE did less than it seems to.
///
/// Key-value tables appear in the schema `public` of every database, but have grants of their own.
/// So after `REVOKE ALL ON ALL TABLES IN SCHEMA public FROM eve`, `read on orders` stays. So do the
/// grants of eve's roles.
final class RoleWarnings {
    /// A warning names this many tables or grants, and counts the others.
    private static final int MAX_NAMED = 10;

    private final Grant publicSchema;
    private final List<String> keyValueTables;

    RoleWarnings(List<String> keyValueTables, String database) {
        this.publicSchema =
                Grant.on(
                        Privilege.READ, GrantNames.allIn(database, SchemaDefinition.PUBLIC.name()));
        this.keyValueTables = keyValueTables;
    }

    /// `roles`: after the changes.
    List<Notice> of(List<RoleChange> changes, Roles roles) {
        Set<String> skipped = new LinkedHashSet<>();
        Set<String> kept = new LinkedHashSet<>();
        for (RoleChange change : changes) {
            if (change instanceof RoleChange.AddGrant(String role, Grant granted))
                keyValueGrants(granted)
                        .filter(each -> !roles.permissions(role).include(each))
                        .forEach(each -> skipped.add(each.tables()));
            if (change instanceof RoleChange.RemoveGrant(String role, Grant revoked))
                kept.addAll(
                        describe(
                                roles,
                                role,
                                held ->
                                        overlaps(held, revoked)
                                                || keyValueGrants(revoked)
                                                        .anyMatch(each -> overlaps(held, each))));
            if (change instanceof RoleChange.RemoveExactGrant(String role, Grant revoked))
                kept.addAll(describe(roles, role, held -> held.includes(revoked)));
        }
        List<Notice> warnings = new ArrayList<>();
        if (!skipped.isEmpty())
            warnings.add(
                    warning("no privileges were granted on the key-value tables ", skipped)
                            .withHint("Name each of them: GRANT ... ON TABLE name."));
        if (!kept.isEmpty())
            warnings.add(
                    warning("not all privileges were revoked: ", kept)
                            .withHint(
                                    "Revoke these too. A key-value table must be named: REVOKE ... ON TABLE name."));
        return warnings;
    }

    /// What the grant would mean for key-value tables if they belonged to their schema.
    private Stream<Grant> keyValueGrants(Grant grant) {
        return grant.privilege() != Privilege.CREATE
                        && Grant.on(Privilege.READ, grant.tables()).includes(publicSchema)
                ? keyValueTables.stream().map(table -> Grant.on(grant.privilege(), table))
                : Stream.empty();
    }

    /// Whether `held` allows all or a part of `revoked`. After REVOKE ADMINISTER, reading and
    /// writing are meant to stay.
    private static boolean overlaps(Grant held, Grant revoked) {
        if (held.privilege() != revoked.privilege() && held.privilege() != Privilege.ADMINISTER)
            return false;
        return held.includes(revoked)
                || revoked.includes(new Grant(revoked.privilege(), held.tables(), held.prefix()));
    }

    private static List<String> describe(Roles roles, String name, Predicate<Grant> which) {
        List<String> found = new ArrayList<>();
        for (Role role : roles.withEffective(name))
            for (Grant held : role.grants())
                if (which.test(held))
                    found.add(
                            name
                                    + " keeps "
                                    + held
                                    + (role.name().equals(name) ? "" : " through " + role.name()));
        return found;
    }

    private static Notice warning(String start, Set<String> items) {
        String named = String.join(", ", items.stream().limit(MAX_NAMED).toList());
        int others = items.size() - MAX_NAMED;
        return Notice.warning(
                SqlState.WARNING, start + named + (others > 0 ? " and " + others + " more" : ""));
    }
}
