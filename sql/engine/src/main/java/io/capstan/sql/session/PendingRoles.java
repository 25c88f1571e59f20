package io.capstan.sql.session;

import io.capstan.core.access.RoleChange;
import io.capstan.sql.access.RoleCommit;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.List;
import java.util.stream.Collectors;

/// Hands a transaction's changes of roles to the cluster when it commits.
record PendingRoles(SessionRoles roles, SessionContext context) {
    /// The changes are no longer pending afterwards, so the statement must not be repeated.
    RoleCommit beforeCommit() {
        SqlTransaction started = context.state().started();
        if (started != null && started.schema().isChanging()) roles.requireNoneDropped();
        if (!roles.hasPending()) return RoleCommit.NOTHING;
        if (started != null && context.state().isInBlock())
            roles.beingDropped().forEach(new RoleCommands(context)::requireUnusedElsewhere);
        context.statement().forbidRepetition();
        return roles.commit(
                context.state().start(StatementRunner.Mode.ONE_OF_SEVERAL),
                context.state().advisoryLocks().token());
    }

    /// Takes the changes back, unless the commit may have taken effect.
    void afterFailure(RoleCommit changes, RuntimeException failure) {
        if (changes.changes().isEmpty()
                || !(StoreErrors.translate(failure) instanceof SqlException error)
                || error.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN) return;
        try {
            changes.undo().run();
        } catch (KvException | SqlException stuck) {
            throw new SqlException(
                            SqlState.TRANSACTION_RESOLUTION_UNKNOWN,
                            "the transaction has failed, but its changes of roles may have stayed: "
                                    + error.getMessage(),
                            stuck)
                    .withHint(
                            "Check these roles: "
                                    + changes.changes().stream()
                                            .map(RoleChange::role)
                                            .distinct()
                                            .collect(Collectors.joining(", ")));
        }
    }

    void afterCommit(RoleCommit changes) {
        if (changes.changes().isEmpty()) return;
        try {
            changes.keep().run();
        } catch (KvException | SqlException _) {
            // The transaction has committed, and the nodes settle what is left.
        }
        List<String> dropped = changes.dropped();
        if (!dropped.isEmpty()) new StoredSettingCommands(context).forgetRoles(dropped);
    }
}
