package io.capstan.sql.access;

import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.sql.schema.RoleRename;
import io.capstan.sql.table.BatchRun;
import java.util.List;
import java.util.Optional;

/// Decides whose a [BatchRun] is, and what a session may learn of it.
///
/// Invariant: a run follows its role through the renames that its database has recorded, and never
/// passes to another role that takes the name.
public record BatchRunRights(SessionAccess access) {
    public BatchRun.Owner ownerOfNewRun() {
        String role = access.identity().role();
        return new BatchRun.Owner(role, RoleTimes.created(roles(), role), renames().size());
    }

    public boolean owns(BatchRun run) {
        return presentOwner(run).filter(access.identity().role()::equals).isPresent();
    }

    public boolean sees(BatchRun run) {
        return access.isSuperuser() || owns(run);
    }

    /// A batch also reads the rows that a policy or a view hides from its statement.
    public boolean seesRowsRead(BatchRun run) {
        int tableOid = run.request().tableOid();
        var rights = new FeedRights(access.rights());
        return access.isSuperuser()
                || (rights.maySelect(tableOid) && !rights.isLimitedByPolicies(tableOid));
    }

    /// The name that the role has now. Empty if another role has taken its place.
    public Optional<String> presentOwner(BatchRun run) {
        BatchRun.Owner owner = run.request().owner();
        String name = owner.role();
        boolean isRenamed = false;
        for (RoleRename rename : renames()) {
            if (rename.number() < owner.renames()) continue;
            if (rename.to().equals(name)) return Optional.empty();
            if (!rename.from().equals(name)) continue;
            name = rename.to();
            isRenamed = true;
        }
        boolean isSame =
                isRenamed
                        ? RoleTimes.keptSince(roles(), name, owner.named()).find(name).isPresent()
                        : RoleTimes.created(roles(), name).equals(owner.named());
        return isSame ? Optional.of(name) : Optional.empty();
    }

    private List<RoleRename> renames() {
        return RoleRename.since(access.rights().catalog(), _ -> false);
    }

    private Roles roles() {
        return access.roles().graph().roles();
    }
}
