package io.capstan.sql.access;

import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.core.field.Fields;
import io.capstan.core.format.Feature;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.RoleOutcome;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.StoredRoles;
import java.util.List;

/// Makes the changes of roles of one transaction share its outcome.
///
/// In an insecure cluster the roles are a row that the transaction writes. Those of a secure one
/// are in the system table, which takes no part in transactions. They change just before the
/// commit, and an [UndoRecord] lets any node take them back.
///
/// @param keep to be run after the commit
/// @param undo to be run after it has certainly failed
public record RoleCommit(List<RoleChange> changes, Runnable keep, Runnable undo) {
    public static final RoleCommit NOTHING = new RoleCommit(List.of(), () -> {}, () -> {});

    static RoleCommit inRow(
            List<RoleChange> changes, StoredRoles stored, SqlTransaction transaction) {
        Database database = transaction.database();
        boolean hasTimes = database.store().allows(Feature.RIGHTS_HISTORY);
        stored.changeIn(
                transaction,
                before -> {
                    Roles after = SessionRoles.edited(before, changes);
                    return hasTimes
                            ? RoleTimes.stamped(
                                    before,
                                    after,
                                    changes,
                                    HybridTime.ofMillis(database.unixMicros() / 1000))
                            : after;
                });
        return new RoleCommit(changes, () -> stored.newest(database), () -> {});
    }

    static RoleCommit inCluster(
            List<RoleChange> changes,
            List<RoleChange> undo,
            AccessPolicy policy,
            SqlTransaction transaction,
            long sessionToken) {
        Database database = transaction.database();
        if (!transaction.writesOrLocks() || !database.store().allows(Feature.RIGHTS_HISTORY)) {
            policy.change(changes, Fields.NONE);
            return new RoleCommit(changes, () -> {}, () -> policy.settle(undo, Fields.NONE));
        }
        var record =
                new UndoRecord(
                        UndoRecord.PREFIX
                                + Long.toHexString(sessionToken)
                                + "_"
                                + database.unixMicros(),
                        database.name(),
                        undo);
        new RoleOutcome(database, record.name()).writeIn(transaction);
        policy.change(changes, record.creation());
        return new RoleCommit(
                changes, () -> record.keep(policy, database), () -> record.rollBack(policy));
    }

    public List<String> dropped() {
        return changes.stream()
                .filter(RoleChange.Drop.class::isInstance)
                .map(RoleChange::role)
                .toList();
    }
}
