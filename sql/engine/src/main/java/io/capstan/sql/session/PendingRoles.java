package io.capstan.sql.session;

import io.capstan.core.access.RoleChange;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvException;
import java.util.List;
import java.util.stream.Collectors;

/// Hands a transaction's changes of roles to the cluster when it commits.
record PendingRoles(SessionRoles roles, SessionContext context) {
    /// The changes are no longer pending afterwards, so the statement must not be repeated.
    SessionRoles.Committed beforeCommit() {
        if (!roles.hasPending()) return SessionRoles.Committed.NOTHING;
        context.forbidRepetition();
        return roles.commit();
    }

    /// Takes the changes back, unless the commit may have taken effect.
    void afterFailure(SessionRoles.Committed changes, RuntimeException failure) {
        if (changes.undo().isEmpty()
                || !(StoreErrors.translate(failure) instanceof SqlException error)
                || error.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN) return;
        try {
            roles.apply(changes.undo());
        } catch (KvException | SqlException stuck) {
            throw new SqlException(
                            SqlState.TRANSACTION_RESOLUTION_UNKNOWN,
                            "the transaction has failed, but its changes of roles may have stayed: "
                                    + error.getMessage(),
                            stuck)
                    .withHint(
                            "Check these roles: "
                                    + changes.undo().stream()
                                            .map(RoleChange::role)
                                            .distinct()
                                            .collect(Collectors.joining(", ")));
        }
    }

    void afterCommit(List<String> dropped) {
        if (!dropped.isEmpty()) new StoredSettingCommands(context).forgetRoles(dropped);
    }
}
