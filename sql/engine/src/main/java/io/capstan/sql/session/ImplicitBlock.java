package io.capstan.sql.session;

import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Statement;
import java.util.List;

/// The place of the running statement in a query that has several.
///
/// PostgreSQL runs them as a block, and refuses all that would end it or outlast its rollback.
/// Earlier releases refused nothing, so this refuses only what could lose or keep a part of the
/// query.
final class ImplicitBlock {
    private boolean isOpen;
    private boolean hasLaterStatements;
    private boolean transactionHasStatements;
    private boolean followsStatements;
    private boolean followsWork;

    /// The position of the last statement that neither creates nor drops a database; -1 if none.
    static int lastOrdinary(List<Statement> statements) {
        int last = statements.size() - 1;
        while (last >= 0
                && (statements.get(last) instanceof Ddl.CreateDatabase
                        || dropsDatabase(statements.get(last)))) last--;
        return last;
    }

    static boolean dropsDatabase(Statement statement) {
        return statement instanceof Ddl.Drop drop && drop.kind() == Ddl.ObjectKind.DATABASE;
    }

    /// `hasStarted`: earlier statements have left a transaction of the store open.
    void beginStatement(boolean isFollowed, boolean hasStarted) {
        isOpen = true;
        hasLaterStatements = isFollowed;
        followsWork = hasStarted;
        followsStatements = transactionHasStatements || hasStarted;
        transactionHasStatements = true;
    }

    void endTransaction() {
        transactionHasStatements = false;
        followsStatements = false;
        followsWork = false;
    }

    void close() {
        endTransaction();
        isOpen = false;
        hasLaterStatements = false;
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean hasLaterStatements() {
        return hasLaterStatements;
    }

    /// For COMMIT and ROLLBACK in a routine.
    boolean forbidsEnd(boolean commit, SessionAccess access) {
        return commit
                ? (hasLaterStatements || followsWork) && !access.hasEarlierRules()
                : followsStatements;
    }
}
