package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.table.transaction.AdvisoryLocks;
import io.capstan.sql.table.transaction.AdvisoryLocks.Scope;

/// `pg_advisory_lock` and its relatives, with which most migration tools begin.
final class AdvisoryLockFunctions {
    private AdvisoryLockFunctions() {}

    static void register(FunctionRegistry registry) {
        FunctionRegistry keyed = registry.forTypes("int8", "int4, int4");
        keyed.scalar("pg_advisory_lock(T) void", call -> await(call, Scope.SESSION));
        keyed.scalar("pg_advisory_xact_lock(T) void", call -> await(call, Scope.TRANSACTION));
        keyed.scalar("pg_try_advisory_lock(T) bool", call -> lock(call, Scope.SESSION, false));
        keyed.scalar(
                "pg_try_advisory_xact_lock(T) bool", call -> lock(call, Scope.TRANSACTION, false));
        keyed.scalar("pg_advisory_unlock(T) bool", AdvisoryLockFunctions::unlock);
        registry.scalar(
                "pg_advisory_unlock_all() void",
                call -> {
                    AdvisoryLocks locks = toUnlock(call);
                    if (locks.giveUpAllLost()) warnOfLoss(call);
                    locks.unlockAll(Scope.SESSION);
                    return "";
                });
    }

    private static String await(Arguments call, Scope scope) {
        lock(call, scope, true);
        return "";
    }

    private static boolean lock(Arguments call, Scope scope, boolean waits) {
        SessionContext context = SessionFunctions.context(call);
        AdvisoryLocks locks = context.state().advisoryLocks();
        if (!locks.discoverLoss(name(call)))
            return locks.lock(name(call), scope, waits, context.transaction());
        context.forbidRepetition(); // or it would take the lock anew without telling
        if (waits) throw AdvisoryLocks.loss();
        return warnOfLoss(call);
    }

    private static boolean unlock(Arguments call) {
        AdvisoryLocks locks = toUnlock(call);
        if (locks.giveUpIfLost(name(call))) return warnOfLoss(call);
        if (locks.unlock(name(call))) return true;
        SessionFunctions.context(call)
                .settings()
                .notice(
                        Notice.warning(
                                SqlState.WARNING, "you don't own a lock of type ExclusiveLock"));
        return false;
    }

    /// Returns the function's result.
    private static boolean warnOfLoss(Arguments call) {
        SqlException loss = AdvisoryLocks.loss();
        SessionFunctions.context(call)
                .settings()
                .notice(
                        new Notice(
                                Notice.Severity.WARNING,
                                SqlState.WARNING,
                                loss.getMessage(),
                                loss.detail(),
                                null));
        return false;
    }

    /// Nothing can take an unlock back, so its statement must not run twice.
    private static AdvisoryLocks toUnlock(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        context.transaction().verifyCatalog();
        context.forbidRepetition();
        return context.state().advisoryLocks();
    }

    private static Bytes name(Arguments call) {
        Bytes first = Bytes.ofLong(call.int8(0));
        return call.count() == 1 ? first : first.concat(Bytes.ofLong(call.int8(1)));
    }
}
