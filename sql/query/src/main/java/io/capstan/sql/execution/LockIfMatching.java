package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.relation.TableReader;
import java.util.List;
import java.util.Objects;

/// Locks a row by its primary key, which also reads it, and unlocks it if it fails a condition.
/// Where waiting for such a row could deadlock, it looks at the row first.
public record LockIfMatching(KeyLookup lookup, List<Expression> conditions) implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        if (isRejectedUnlocked(execution)) return Cursor.EMPTY;
        Cursor row = lookup.open(execution, demand);
        return () -> {
            if (!row.next()) return false;
            if (Filter.allHold(conditions, execution)) return true;
            lookup.table()
                    .reader(execution)
                    .undoLock(
                            Objects.requireNonNull(lookup.evaluateKey(execution)),
                            Objects.requireNonNull(lookup.lock()));
            return false;
        };
    }

    private boolean isRejectedUnlocked(Execution execution) {
        Object[] key = lookup.evaluateKey(execution);
        if (key == null || isVolatile(conditions)) return false;
        TableReader reader = lookup.table().reader(execution);
        if (reader.locksWithoutRisk(key, Objects.requireNonNull(lookup.lock()))) return false;
        reader.prepareToLock();
        return !lookup.load(
                        reader.lookup(lookup.index(), List.<Object[]>of(key), lookup.table().used())
                                .getFirst(),
                        execution)
                || !Filter.allHold(conditions, execution);
    }

    private static boolean isVolatile(List<Expression> expressions) {
        return expressions.stream()
                .anyMatch(each ->
                        each.volatility() == Volatility.VOLATILE || isVolatile(each.operands()));
    }

    @Override
    public boolean isReplayable() {
        return lookup.isReplayable() && Replay.allowsAll(conditions);
    }

    @Override
    public ExplainDescription describe() {
        return lookup.describe().withConditions("Filter", conditions);
    }
}
