package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.store.KvTransaction.LockMode;
import io.capstan.sql.table.transaction.AdvisoryLocks;
import io.capstan.sql.table.transaction.AdvisoryLocks.Scope;

/// `pg_advisory_lock` and its relatives, with which most migration tools begin.
final class AdvisoryLockFunctions {
    private AdvisoryLockFunctions() {}

    static void register(FunctionRegistry registry) {
        FunctionRegistry keyed = registry.forTypes("int8", "int4, int4");
        register(keyed, "(T)", LockMode.EXCLUSIVE);
        register(keyed, "_shared(T)", LockMode.SHARED);
        registry.scalar(
                "pg_advisory_unlock_all() void",
                call -> {
                    AdvisoryLocks locks = toUnlock(call);
                    if (locks.giveUpAllLost()) warnOfLoss(call);
                    locks.unlockAll(Scope.SESSION);
                    return "";
                });
    }

    private static void register(FunctionRegistry keyed, String suffix, LockMode mode) {
        for (Scope scope : Scope.values()) {
            String name =
                    (scope == Scope.SESSION ? "advisory_lock" : "advisory_xact_lock") + suffix;
            keyed.scalar("pg_" + name + " void", call -> await(call, mode, scope));
            keyed.scalar("pg_try_" + name + " bool", call -> lock(call, mode, scope, false));
        }
        keyed.scalar("pg_advisory_unlock" + suffix + " bool", call -> unlock(call, mode));
    }

    private static String await(Arguments call, LockMode mode, Scope scope) {
        lock(call, mode, scope, true);
        return "";
    }

    private static boolean lock(Arguments call, LockMode mode, Scope scope, boolean waits) {
        SessionContext context = SessionFunctions.context(call);
        if (context.statement().undoLog().hasManySessionEffects())
            context.statement().forbidRepetition();
        AdvisoryLocks locks = context.state().advisoryLocks();
        if (!locks.discoverLoss(name(call))) return locks.lock(name(call), mode, scope, waits);
        context.statement().forbidRepetition(); // or it would take the lock anew without telling
        if (waits) throw AdvisoryLocks.loss();
        return warnOfLoss(call);
    }

    private static boolean unlock(Arguments call, LockMode mode) {
        AdvisoryLocks locks = toUnlock(call);
        if (locks.giveUpIfLost(name(call))) return warnOfLoss(call);
        if (locks.unlock(name(call), mode)) return true;
        SessionFunctions.context(call)
                .settings()
                .notice(
                        Notice.warning(
                                SqlState.WARNING,
                                "you don't own a lock of type "
                                        + (mode == LockMode.SHARED
                                                ? "ShareLock"
                                                : "ExclusiveLock")));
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

        context.statement().forbidRepetition();
        return context.state().advisoryLocks();
    }

    private static Bytes name(Arguments call) {
        Bytes first = Bytes.ofLong(call.int8(0));
        return call.count() == 1 ? first : first.concat(Bytes.ofLong(call.int8(1)));
    }
}
