package io.capstan.sql.table.write;

import io.capstan.sql.schema.ForeignKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The foreign key checks of a transaction that wait for its commit, and what `SET CONSTRAINTS` has
/// said about deferring them.
public final class DeferredChecks {
    /// A state to which the checks can return.
    public static final class Savepoint {
        private final List<KeyCheck> pending;
        private final int count;
        private final Map<Integer, Boolean> modes;

        private Savepoint(DeferredChecks checks) {
            pending = checks.pending;
            count = pending.size();
            modes = checks.modes;
        }
    }

    private static final int ALL_CONSTRAINTS = 0;

    // Savepoints share both collections: the list only grows, and any other change replaces them.
    private List<KeyCheck> pending = new ArrayList<>();
    private Map<Integer, Boolean> modes = new TreeMap<>();

    /// Keeps the check for later if its constraint is deferred, and tells whether it did.
    boolean defer(KeyCheck check) {
        ForeignKey key = check.link().key();
        if (key.timing() == ForeignKey.Timing.NOT_DEFERRABLE
                || check.cause() == KeyCheck.Cause.RESTRICTED_PARENT_REMOVED) return false;
        boolean usual =
                modes.getOrDefault(
                        ALL_CONSTRAINTS, key.timing() == ForeignKey.Timing.INITIALLY_DEFERRED);
        if (!modes.getOrDefault(key.oid(), usual)) return false;
        pending.add(check);
        KeyCheck.requireWithinLimit(pending.size());
        return true;
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    /// Whether a waiting check relies on the present definition of the table.
    public boolean involve(int tableOid) {
        return pending.stream()
                .anyMatch(check ->
                        check.link().child().oid() == tableOid
                                || check.link().parent().oid() == tableOid);
    }

    /// Sets the mode of these constraints, or of all if none is given, and runs the checks that are
    /// no longer deferred.
    public void setMode(List<Integer> constraintOids, boolean deferred, WriteContext context) {
        modes = constraintOids.isEmpty() ? new TreeMap<>() : new TreeMap<>(modes);
        for (int oid : constraintOids.isEmpty() ? List.of(ALL_CONSTRAINTS) : constraintOids)
            modes.put(oid, deferred);
        List<KeyCheck> due = new ArrayList<>(pending);
        pending = new ArrayList<>();
        due.removeIf(this::defer);
        KeyCheck.verifyAll(due, context);
    }

    public Savepoint savepoint() {
        return new Savepoint(this);
    }

    public void rollbackTo(Savepoint savepoint) {
        pending = new ArrayList<>(savepoint.pending.subList(0, savepoint.count));
        modes = savepoint.modes;
    }
}
