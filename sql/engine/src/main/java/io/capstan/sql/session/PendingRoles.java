package io.capstan.sql.session;

import io.capstan.sql.access.SessionRoles;
import java.util.List;

/// Hands a transaction's changes of roles to the cluster when it commits.
record PendingRoles(SessionRoles roles, SessionContext context) {
    /// Returns the roles that are dropped. If the transaction then fails to commit, the roles stay
    /// changed. So it must not be repeated.
    List<String> beforeCommit() {
        if (!roles.hasPending()) return List.of();
        context.forbidRepetition();
        return roles.commit();
    }

    void afterCommit(List<String> dropped) {
        if (!dropped.isEmpty()) new StoredSettingCommands(context).forgetRoles(dropped);
    }
}
