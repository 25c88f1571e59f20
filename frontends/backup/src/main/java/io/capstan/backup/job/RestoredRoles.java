package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.core.access.Roles;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.RoleRename;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SqlCatalog;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// A saved catalog has only the names of its roles, which may have changed since.
record RestoredRoles(String database, SqlCatalog saved) {
    /// A restrictive policy for a role's former name would no longer bind its members.
    void requireNamesOfPolicies(SqlCatalog present) {
        List<RoleRename> renames =
                RoleRename.since(present, oid -> saved.entry(oid).equals(present.entry(oid)));
        for (RowPolicy policy : saved.objects(RowPolicy.class))
            for (String role : policy.roles()) {
                String now = role;
                for (RoleRename rename : renames) if (rename.from().equals(now)) now = rename.to();
                if (!policy.isPermissive() && !now.equals(role))
                    throw new BackupException(
                            "the saved policy %s of %s restricts role %s, which is now called %s; nothing was changed. Rename the role back for the restore",
                            policy.name(), database, role, now);
            }
    }

    Optional<String> warning(Roles present) {
        Set<String> names = new TreeSet<>();
        saved.objects(RowPolicy.class).forEach(policy -> names.addAll(policy.roles()));
        for (AccessList list : saved.objects(AccessList.class)) {
            names.add(list.owner());
            if (list.items() != null) list.items().forEach(item -> names.add(item.grantee()));
        }
        names.removeIf(
                name -> name.isEmpty() || name.startsWith("pg_") || present.find(name).isPresent());
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        database
                                + " has owners, privileges or policies that apply to nobody until these roles exist: "
                                + String.join(", ", names)
                                + ". Create them with their members (backup restore --users), or rename them back");
    }
}
