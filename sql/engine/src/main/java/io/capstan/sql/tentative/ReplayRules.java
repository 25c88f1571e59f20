package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.tentative.ChangedRows.Difference;
import io.capstan.sql.tentative.TentativeTransaction.Answer;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/// Decides, while a record runs again, whether it must be held. It counts only if its client would
/// have done the same.
///
/// @param ownValuesWin whether a person has decided the conflicts of plain values for the record
public record ReplayRules(TentativeTransaction record, HeldKeys held, boolean ownValuesWin) {
    private static final int MAX_QUOTED_CHARACTERS = 120;

    /// Whether the same statement may well succeed a moment later.
    public static boolean isPassing(SqlState state) {
        return Stream.of("08", "40", "53", "55P03", "57", "58", "72")
                .anyMatch(state.code()::startsWith);
    }

    /// A record whose routines ran no write is like a query, unless a held transaction may have
    /// done their work.
    public boolean needsReplay() {
        return !record.changes().isEmpty()
                || !record.writtenKeys().isEmpty()
                || record.steps().stream().anyMatch(step -> step.answer().isStrict())
                || held.isMetBy(record.steps());
    }

    /// A restore sets the sequences back, so equal answers no longer show that a statement has met
    /// the same rows.
    public Hold afterRestore() {
        SortedSet<Long> behind = held.readBy(record.steps());
        beforeFirstStep().ifPresent(hold -> behind.addAll(hold.behind()));
        return new Hold(
                Hold.Cause.ROWS,
                "the database has since been restored, so the keys that it uses may now belong to other rows",
                behind);
    }

    public Optional<Hold> beforeFirstStep() {
        SortedSet<Long> behind = held.lockedBy(record);
        Optional<Hold> reference = held.referredToBy(record);
        reference.ifPresent(hold -> behind.addAll(hold.behind()));
        if (behind.isEmpty()) return Optional.empty();
        String detail =
                reference
                        .map(Hold::detail)
                        .orElse(
                                "it writes, locks or refers to a row whose key held transaction "
                                        + behind.first()
                                        + " has inserted, changed or deleted");
        behind.addAll(held.replacedBy(record.changes()));
        return Optional.of(new Hold(Hold.Cause.KEY, detail, behind));
    }

    /// By row and column, whether the replay skips what a saved object left unchanged on the side.
    /// If it does not, and the assignment now changes the row, that is a conflict.
    ///
    /// To skip puts the transaction before the majority's write of that column, and a counter puts
    /// it after the majority's writes. One transaction cannot be both, and above READ COMMITTED it
    /// must fit one order even without a counter. Nor may the row have had the value only from a
    /// held transaction.
    public BiPredicate<Bytes, String> dispensableAssignments() {
        boolean maySkip = record.isolation() == Isolation.READ_COMMITTED && !record.hasCounter();
        return (row, column) -> maySkip && held.changers(row, column).isEmpty();
    }

    /// `error` is that of the step, if it has failed.
    public Optional<Hold> afterStep(
            Step recorded, Trace trace, Optional<SqlException> error, PresentRows present) {
        if (error.isPresent() && !recorded.answer().outcome().equals(error.get().state().code()))
            return hold(Hold.Cause.ERROR, recorded, " now fails: " + error.get().getMessage());
        if (trace.obstacle().isPresent())
            return hold(Hold.Cause.ROWS, recorded, " would now have " + trace.obstacle().get());
        if (error.isPresent()) return Optional.empty();
        StatementTrace replayed = trace.last();
        Answer then = recorded.answer();
        Answer now = replayed.toStep().answer();
        if (!then.isSameAs(now)
                && (matters(then, now)
                        || followsWithdrawal(recorded, trace)
                        || isMisled(recorded, present)))
            return hold(Hold.Cause.ANSWER, recorded, difference(then, now));
        if (replayed.drewMore())
            return hold(Hold.Cause.ROWS, recorded, " now draws more times, random numbers or keys");
        return afterStandIn(recorded, present);
    }

    /// A client that lowers a counter and then reads its row may be checking that enough was there.
    private static boolean followsWithdrawal(Step recorded, Trace trace) {
        return trace.changes().stream()
                .filter(row -> row.cells().stream().anyMatch(ChangedRows::isWithdrawal))
                .anyMatch(row ->
                        recorded.readKeys().contains(KeyHash.of(row.key()))
                                || recorded.readKeys().contains(StatementTrace.ANY_KEY));
    }

    private boolean isMisled(Step recorded, PresentRows present) {
        return held.hasMisled(recorded, present) || !held.spentBy(record, recorded).isEmpty();
    }

    /// A query without rows has given its client nothing of a held row, and an aggregate that is
    /// computed anew may count any row.
    private Optional<Hold> afterStandIn(Step recorded, PresentRows present) {
        if (!recorded.answer().isStrict() && recorded.answer().rows() == 0) return Optional.empty();
        SortedSet<Long> ids = held.supplanted(recorded, present);
        if (ids.isEmpty() || record.countsAnew(recorded)) return Optional.empty();
        return hold(
                Hold.Cause.KEY,
                recorded,
                " has read a row of held transaction "
                        + ids.first()
                        + ", whose key another row has now");
    }

    /// Under READ COMMITTED a client must expect that rows change after a query. But it relies on a
    /// row's absence or presence, and on a single value such as a count.
    private boolean matters(Answer then, Answer now) {
        return then.isStrict()
                || then.isError()
                || record.isolation() != Isolation.READ_COMMITTED
                || then.rows() == 0
                || now.rows() == 0
                || (then.rows() == 1 && then.columns() == 1);
    }

    private static String difference(Answer then, Answer now) {
        return then.describe().equals(now.describe())
                ? " answered " + then.describe() + ", and now has other values"
                : " answered " + then.describe() + ", and now answers " + now.describe();
    }

    /// After the deferred triggers have run.
    public Optional<Hold> beforeCommit(Trace trace) {
        ChangedRows.Comparison changes = ChangedRows.compare(record.changes(), trace.changes());
        Optional<Difference> rows = changes.ofRows();
        if (rows.isPresent()) return hold(Hold.Cause.ROWS, rows.get(), held.readBy(record.steps()));
        if (ownValuesWin) return Optional.empty();
        SortedSet<Long> replaced = held.replacedBy(record.changes());
        replaced.addAll(held.replacedBy(trace.changes()));
        Optional<Difference> conflict = changes.conflict();
        if (conflict.isPresent()) return hold(Hold.Cause.CONFLICT, conflict.get(), replaced);
        if (replaced.isEmpty()) return Optional.empty();
        String detail =
                "it replaces or computes from a value of held transaction " + replaced.first();
        return Optional.of(new Hold(Hold.Cause.CONFLICT, detail, replaced));
    }

    /// For a person whose decision has let it write another value than on its side.
    public Optional<String> remark(Trace trace) {
        if (!ownValuesWin) return Optional.empty();
        return ChangedRows.compare(record.changes(), trace.changes())
                .computedAnew()
                .map(Difference::detail);
    }

    private static Optional<Hold> hold(
            Hold.Cause cause, Difference difference, SortedSet<Long> behind) {
        return Optional.of(
                new Hold(cause, difference.detail(), behind, List.of(difference.tableOid())));
    }

    private Optional<Hold> hold(Hold.Cause cause, Step step, String what) {
        SortedSet<Long> behind = held.readBy(List.of(step));
        behind.addAll(held.spentBy(record, step));
        behind.addAll(held.replacedBy(record.changes()));
        return Optional.of(new Hold(cause, quote(step) + what, behind));
    }

    private static String quote(Step step) {
        String text = step.request().text().strip().replaceAll("\\s+", " ");
        if (text.length() > MAX_QUOTED_CHARACTERS)
            text = text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_CHARACTERS / 2)) + "…";
        return text;
    }
}
