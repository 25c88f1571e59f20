package io.capstan.sql.session;

import static io.capstan.sql.api.TransactionStatus.FAILED;
import static io.capstan.sql.api.TransactionStatus.IDLE;
import static io.capstan.sql.api.TransactionStatus.IN_BLOCK;

import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import java.util.List;

/// What can happen to a session, and what that does in each of its states. These are PostgreSQL's
/// rules.
enum SessionEvent {
    // The columns: outside a block, in a block, in a failed block.
    STATEMENT(runs(IDLE), runs(IN_BLOCK), refused(FAILED)),
    BEGIN(runs(IN_BLOCK), warns(IN_BLOCK), refused(FAILED)),
    COMMIT(warns(IDLE), runs(IDLE), rollsBack()),
    ROLLBACK(warns(IDLE), runs(IDLE), runs(IDLE)),
    /// RELEASE too.
    SAVEPOINT(refused(IDLE), runs(IN_BLOCK), refused(FAILED)),
    ROLLBACK_TO(refused(IDLE), runs(IN_BLOCK), runs(IN_BLOCK)),
    /// A statement has failed. In a block that undoes all since the last savepoint.
    ERROR(rollsBack(), runs(FAILED), runs(FAILED)),
    /// The client has sent all statements of a query. Outside a block that commits them.
    SYNC(runs(IDLE), ignored(IN_BLOCK), ignored(FAILED));

    enum Response {
        RUN,
        WARN_AND_RUN,
        ROLL_BACK,
        REFUSE,
        IGNORE
    }

    /// `next` is the state once the response has succeeded.

    record Transition(Response response, TransactionStatus next) {}

    @SuppressWarnings("ImmutableEnumChecker") // The list cannot change.
    private final List<Transition> byStatus;

    SessionEvent(Transition idle, Transition inBlock, Transition failed) {
        byStatus = List.of(idle, inBlock, failed);
    }

    static SessionEvent of(Statement statement) {
        if (!(statement instanceof TransactionControl control)) return STATEMENT;
        return switch (control) {
            case TransactionControl.Begin _ -> BEGIN;
            case TransactionControl.Commit _ -> COMMIT;
            case TransactionControl.Rollback _ -> ROLLBACK;
            case TransactionControl.Savepoint _, TransactionControl.Release _ -> SAVEPOINT;
            case TransactionControl.RollbackTo _ -> ROLLBACK_TO;
            case TransactionControl.SetConstraints _,
                    TransactionControl.SetTransaction _,
                    TransactionControl.SetSnapshot _,
                    TransactionControl.SetSessionCharacteristics _ ->
                    STATEMENT;
        };
    }

    Transition in(TransactionStatus status) {
        return byStatus.get(status == IDLE ? 0 : status == IN_BLOCK ? 1 : 2);
    }

    private static Transition runs(TransactionStatus next) {
        return new Transition(Response.RUN, next);
    }

    private static Transition warns(TransactionStatus next) {
        return new Transition(Response.WARN_AND_RUN, next);
    }

    private static Transition rollsBack() {
        return new Transition(Response.ROLL_BACK, IDLE);
    }

    private static Transition refused(TransactionStatus next) {
        return new Transition(Response.REFUSE, next);
    }

    private static Transition ignored(TransactionStatus next) {
        return new Transition(Response.IGNORE, next);
    }
}
