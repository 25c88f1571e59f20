package io.capstan.sql.table.write;

import io.capstan.core.transaction.NumberRanges;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The foreign key checks of a transaction that wait for its commit, and what `SET CONSTRAINTS` has
/// said about deferring them.
///
/// The list of checks only grows, so that it can lie in a file and savepoints can share it. Those
/// that were run or undone are marked as `over`.
public final class DeferredChecks {
    /// A state to which the checks can return.
    public static final class Savepoint {
        private final NumberRanges over;
        private final int count;
        private final Map<Integer, Boolean> modes;

        private final TransactionTriggers.Savepoint triggers;

        private Savepoint(DeferredChecks checks) {
            triggers = checks.triggers.savepoint();
            over = checks.over;
            count = checks.count();
            modes = checks.modes;
        }
    }

    private static final int ALL_CONSTRAINTS = 0;

    private final TransactionTriggers triggers = new TransactionTriggers();
    private @Nullable StatementMemory memory;
    private @Nullable KeyList<KeyCheck.Kind> all;
    private NumberRanges over = NumberRanges.NONE;

    /// Savepoints share it, so a change replaces it.
    private Map<Integer, Boolean> modes = Collections.emptyMap();

    /// Keeps the check for later if its constraint is deferred, and tells whether it did.
    boolean defer(KeyCheck check, WriteContext context) {
        if (!isDeferred(check.link(), check.cause())) return false;
        if (all == null) {
            memory = context.memory().outlasting();
            all = new KeyList<>(memory, context.memoryLimitBytes());
        }
        check.addTo(all);
        return true;
    }

    boolean isDeferred(TableLink link, KeyCheck.Cause cause) {
        ForeignKey key = link.key();
        if (key.timing() == ForeignKey.Timing.NOT_DEFERRABLE
                || cause == KeyCheck.Cause.RESTRICTED_PARENT_REMOVED) return false;
        boolean usual =
                modes.getOrDefault(
                        ALL_CONSTRAINTS, key.timing() == ForeignKey.Timing.INITIALLY_DEFERRED);
        return modes.getOrDefault(key.oid(), usual);
    }

    public TransactionTriggers triggers() {
        return triggers;
    }

    /// Keeps the event for later if its trigger is deferred, and tells whether it did.
    boolean defer(
            BoundTrigger trigger,
            WriteOperation operation,
            @Nullable Object[] rows,
            WriteContext context) {
        if (!isDeferred(trigger.definition())) return false;
        context.requireUnrestricted("fire deferred trigger");
        triggers.defer(trigger, operation, rows, count(), context);
        return true;
    }

    private boolean isDeferred(TriggerDefinition trigger) {
        TriggerDefinition.Constraint constraint = trigger.constraint();
        return constraint != null
                && constraint.deferrable()
                && modes.getOrDefault(
                        constraint.oid(),
                        modes.getOrDefault(ALL_CONSTRAINTS, constraint.initiallyDeferred()));
    }

    /// For the commit. What the triggers do stays deferred until they have all fired.
    public void runAll(WriteContext context) {
        triggers.fire(_ -> true, count -> verifyBelow(count, _ -> true, context), context);
        setMode(List.of(), false, context);
    }

    private int count() {
        return all == null ? 0 : all.size();
    }

    private int firstPending() {
        return over.contains(0) ? over.bounds().get(1).intValue() : 0;
    }

    public boolean isEmpty() {
        return (all == null || firstPending() == count()) && triggers.isEmpty();
    }

    private boolean anyPending(Predicate<KeyCheck.Kind> wanted) {
        for (int i = firstPending(); all != null && i < all.size(); i++)
            if (!over.contains(i) && wanted.test(all.kind(i))) return true;
        return false;
    }

    /// Whether a waiting check relies on the present definition of the table.
    public boolean involve(int tableOid) {
        return anyPending(kind ->
                kind.link().child().oid() == tableOid || kind.link().parent().oid() == tableOid)
                || triggers.anyPending(trigger -> trigger.relationOid() == tableOid);
    }

    /// Sets the mode of these constraints, or of all if none is given, and runs the checks that are
    /// no longer deferred. The others are added again.
    public void setMode(List<Integer> constraintOids, boolean deferred, WriteContext context) {
        modes = constraintOids.isEmpty() ? new TreeMap<>() : new TreeMap<>(modes);
        for (int oid : constraintOids.isEmpty() ? List.of(ALL_CONSTRAINTS) : constraintOids)
            modes.put(oid, deferred);
        Predicate<KeyCheck> due = check -> !defer(check, context);
        IntConsumer verification = count -> verifyBelow(count, due, context);
        triggers.fire(trigger -> !isDeferred(trigger), verification, context);
        if (anyPending(kind -> !isDeferred(kind.link(), kind.cause())))
            verification.accept(count());
    }

    private void verifyBelow(int count, Predicate<KeyCheck> due, WriteContext context) {
        KeyList<KeyCheck.Kind> list = all;
        int first = firstPending();
        if (list == null || count <= first) return;
        NumberRanges before = over;
        over = over.with(0, count);
        KeyCheck.verifyAll(
                list,
                first,
                count,
                i -> !before.contains(i) && due.test(KeyCheck.at(list, i)),
                context);
    }

    public Savepoint savepoint() {
        return new Savepoint(this);
    }

    public void rollbackTo(Savepoint savepoint) {
        over = savepoint.over.with(savepoint.count, count());
        modes = savepoint.modes;
        triggers.rollbackTo(savepoint.triggers);
    }

    /// The transaction has ended.
    public void close() {
        if (memory != null) memory.close();
        triggers.close();
    }
}
