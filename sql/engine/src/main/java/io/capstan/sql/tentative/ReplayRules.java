package io.capstan.sql.tentative;

import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.tentative.TentativeTransaction.Answer;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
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

    public Optional<Hold> beforeFirstStep() {
        return held.referredToBy(record);
    }

    /// `error` is that of the step, if it has failed.
    public Optional<Hold> afterStep(Step recorded, Trace trace, Optional<SqlException> error) {
        if (error.isPresent() && !recorded.answer().outcome().equals(error.get().state().code()))
            return hold(Hold.Cause.ERROR, recorded, " now fails: " + error.get().getMessage());
        if (trace.obstacle().isPresent())
            return hold(Hold.Cause.ROWS, recorded, " would now have " + trace.obstacle().get());
        if (error.isPresent()) return Optional.empty();
        StatementTrace replayed = trace.last();
        SortedSet<Long> replaced = held.replacedBy(recorded);
        Optional<String> conflict =
                replayed.conflict()
                        .or(() ->
                                replaced.stream()
                                        .findFirst()
                                        .map(id ->
                                                "it replaces a value of held transaction " + id));
        if (conflict.isPresent() && !ownValuesWin)
            return Optional.of(
                    new Hold(
                            Hold.Cause.CONFLICT,
                            quote(recorded) + ": " + conflict.get(),
                            replaced));
        Answer then = recorded.answer();
        Answer now = replayed.toStep().answer();
        if (!then.isSameAs(now) && matters(recorded, now))
            return hold(Hold.Cause.ANSWER, recorded, difference(then, now));
        if (replayed.drewMore())
            return hold(Hold.Cause.ROWS, recorded, " now draws more times, random numbers or keys");
        return Optional.empty();
    }

    /// Under READ COMMITTED a client must expect that rows change after a query. But it relies on a
    /// row's absence or presence, on a single value such as a count, and on its own side's past.
    private boolean matters(Step recorded, Answer now) {
        Answer then = recorded.answer();
        return then.isStrict()
                || then.isError()
                || record.isolation() != Isolation.READ_COMMITTED
                || then.rows() == 0
                || now.rows() == 0
                || (then.rows() == 1 && then.columns() == 1 && now.rows() == 1)
                || !held.readBy(List.of(recorded)).isEmpty();
    }

    private static String difference(Answer then, Answer now) {
        return then.describe().equals(now.describe())
                ? " answered " + then.describe() + ", and now has other values"
                : " answered " + then.describe() + ", and now answers " + now.describe();
    }

    /// After the deferred triggers have run.
    public Optional<Hold> beforeCommit(Trace trace) {
        return ChangedRows.difference(record.changes(), trace.changes())
                .map(detail -> new Hold(Hold.Cause.ROWS, detail, held.readBy(record.steps())));
    }

    private Optional<Hold> hold(Hold.Cause cause, Step step, String what) {
        return Optional.of(new Hold(cause, quote(step) + what, held.readBy(List.of(step))));
    }

    private static String quote(Step step) {
        String text = step.request().text().strip().replaceAll("\\s+", " ");
        if (text.length() > MAX_QUOTED_CHARACTERS)
            text = text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_CHARACTERS / 2)) + "…";
        return text;
    }
}
