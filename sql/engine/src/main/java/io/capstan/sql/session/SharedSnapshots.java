package io.capstan.sql.session;

import io.capstan.core.transaction.Isolation;
import io.capstan.sql.access.PastRights;
import io.capstan.sql.access.Rights;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `pg_export_snapshot()` and SET TRANSACTION SNAPSHOT, by which the workers of a parallel dump
/// read the same state.
///
/// The identifier is the snapshot's time, so it works through every node. Anybody can write one, so
/// it counts as AS OF SYSTEM TIME unless an open transaction has exported it.
final class SharedSnapshots {
    /// Those of PostgreSQL begin with `000`. As times they would show the empty database of 1970.
    private static final Pattern IDENTIFIER =
            Pattern.compile("(?!000)([0-7][0-9A-F]{7})-([0-9A-F]{8})-1");

    private SharedSnapshots() {}

    static void register(FunctionRegistry registry) {
        registry.scalar(
                "pg_export_snapshot() text", call -> export(SessionFunctions.context(call)));
    }

    private static String export(SessionContext context) {
        long snapshot = context.statement().exportSnapshot();
        if (!context.statement().today().hasChosenTime()) context.activity().noteExport(snapshot);
        context.transaction().store().freshness().forbidMoveByLocks();
        return identifierOf(snapshot);
    }

    static String identifierOf(long snapshot) {
        String digits = HexFormat.of().withUpperCase().toHexDigits(snapshot);
        return digits.substring(0, 8) + "-" + digits.substring(8) + "-1";
    }

    /// Returns the command tag.
    static String use(String identifier, SessionContext context) {
        TransactionCommands.warnOutsideBlock(context, "SET TRANSACTION");
        TransactionState state = context.state();
        if (state.hasSnapshotOrSavepoint())
            throw new SqlException(
                    SqlState.ACTIVE_SQL_TRANSACTION,
                    "SET TRANSACTION SNAPSHOT must be called before any query");
        if (context.settings().isolation() == Isolation.READ_COMMITTED)
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE READ");
        Matcher parts = IDENTIFIER.matcher(identifier);
        if (!parts.matches()) throw invalid(identifier);
        context.settings().set(Setting.TRANSACTION_READ_ONLY.sqlName(), "on", true);
        long exported = Long.parseLong(parts.group(1) + parts.group(2), 16);
        try {
            state.startWith(SqlTransaction.withSnapshot(state.parts(), exported));
        } catch (KvException failure) {
            if (failure.kind() == KvException.Kind.UNSUPPORTED)
                throw invalid(identifier).withDetail(String.valueOf(failure.getMessage()));
            if (failure.kind() != KvException.Kind.SNAPSHOT_TOO_OLD) throw failure;
            throw invalid(identifier)
                    .withDetail("The database no longer keeps the versions of its time.");
        }
        if (!context.access().isSuperuser() && !isOpen(exported, context)) {
            state.pastReads().noteChosenTime(context.transaction());
            if (!mayOutliveExporter(context.access().rights()))
                throw invalid(identifier).withDetail("No open transaction has exported it.");
        }
        return "SET";
    }

    private static boolean isOpen(long snapshot, SessionContext context) {
        return context
                .directory()
                .sessions(
                        false,
                        context.deadline(),
                        silent ->
                                context.settings().notice(Notice.warning(SqlState.WARNING, silent)))
                .stream()
                .anyMatch(session ->
                        session.database().equals(context.database().name())
                                && session.work().exportedSnapshots().contains(snapshot));
    }

    private static boolean mayOutliveExporter(Rights rights) {
        return PastRights.readsAllHistory(rights.who()) || EarlierRules.areOn(rights.catalog());
    }

    private static SqlException invalid(String identifier) {
        return SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "invalid snapshot identifier: \"%s\"",
                identifier);
    }
}
