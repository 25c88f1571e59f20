package io.capstan.sql.execution;

import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.TableReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// [LockRows] for a cursor: finds all rows at once, in the snapshot of its statement, but locks
/// each only when it is fetched. Other statements may have run by then.
public record LockAsFetched(LockRows rows, Candidates candidates) implements Operator {
    /// Knows what has become of the rows. Each call concerns the one in the slots.
    public interface Candidates {
        void found();

        /// They take this much memory.
        void allFound(long bytes);

        boolean isChangedByOwnTransaction();

        /// The row is gone or changed. Throws if it may have got another primary key.
        void requireNotMoved();
    }

    /// The plan with its locks postponed. Empty if a subquery would then run in a later snapshot.
    public static Optional<Subplan> in(Subplan plan, Candidates candidates) {
        return hasSubquery(plan.outputs())
                ? Optional.empty()
                : in(plan.root(), candidates).map(root -> new Subplan(root, plan.outputs()));
    }

    private static Optional<Operator> in(Operator operator, Candidates candidates) {
        return switch (operator) {
            case Compute(Operator input, List<Compute.Output> outputs)
                    when !hasSubquery(outputs.stream().map(Compute.Output::value).toList()) ->
                    in(input, candidates).map(rows -> new Compute(rows, outputs));
            // With a LIMIT, finding all rows could cost far more than locking these few.
            case Limit(Operator input, Limit.Bounds bounds)
                    when bounds.count() instanceof Constant none && none.value() == null ->
                    in(input, candidates).map(rows -> new Limit(rows, bounds));
            case OneTimeFilter(Operator input, List<Expression> conditions) ->
                    in(input, candidates).map(rows -> new OneTimeFilter(rows, conditions));
            case LockRows rows
                    when !hasSubquery(rows.recheck().conditions())
                            && rows.recheck().outerJoins().stream()
                                    .noneMatch(join -> hasSubquery(join.conditions()))
                            && rows.locks().stream()
                                    .noneMatch(lock -> lock.table().table().hasDescendants()) ->
                    Optional.of(new LockAsFetched(rows, candidates));
            default -> Optional.empty();
        };
    }

    private static boolean hasSubquery(List<Expression> expressions) {
        return expressions.stream()
                .anyMatch(each -> each instanceof Subquery || hasSubquery(each.operands()));
    }

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        List<TableReader> readers =
                rows.locks().stream().map(lock -> lock.table().reader(execution)).toList();
        readers.forEach(TableReader::prepareToLock);
        Deque<@Nullable Object[]> unlocked = findAll(execution);
        return () -> {
            while (!unlocked.isEmpty()) {
                rows.slots().load(execution, unlocked.remove());
                if (!candidates.isChangedByOwnTransaction() && lock(readers, execution))
                    return true;
            }
            return false;
        };
    }

    private Deque<@Nullable Object[]> findAll(Execution execution) {
        MemoryBudget memory = execution.renewMemory(rows.memorySlot());
        Deque<@Nullable Object[]> found = new ArrayDeque<>();
        for (Cursor input = rows.input().open(execution, ALL_ROWS); input.next(); ) {
            found.add(rows.slots().save(execution));
            memory.reserve(found.getLast());
            candidates.found();
        }
        candidates.allFound(memory.reservedBytes());
        return found;
    }

    /// Returns whether the newest version of the row belongs to the result.
    private boolean lock(List<TableReader> readers, Execution execution) {
        boolean changed = false;
        for (int i = 0; i < readers.size(); i++) {
            KeyLookup lookup = rows.locks().get(i);
            RowLock lock = Objects.requireNonNull(lookup.lock());
            Object[] key = Objects.requireNonNull(lookup.evaluateKey(execution));
            @Nullable Object[] newest =
                    readers.get(i).lock(List.<Object[]>of(key), lock).getFirst();
            changed |= newest == null || LockRows.differs(lookup.table(), newest, execution);
            if (changed && lock.waitPolicy() != RowLock.WaitPolicy.SKIP_LOCKED)
                candidates.requireNotMoved();
            if (!lookup.load(newest, execution)) return false;
        }
        return !changed || rows.recheck().passes(execution);
    }

    @Override
    public ExplainDescription describe() {
        return rows.describe();
    }
}
