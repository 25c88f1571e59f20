package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.ReusedBytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Iterates over stored rows as if some changes had been written to them. It hands out copies of
/// changes, so that its caller keeps no chunk of [PackedChanges] in memory.
final class OverlayCursor implements KvStore.Cursor {
    /// The changes of one run that the cursor has yet to pass.
    private static final class Remainder {
        final SortedChanges run;
        int next;
        int count;

        Remainder(SortedChanges run, int next, int count) {
            this.run = run;
            this.next = next;
            this.count = count;
        }

        Bytes key() {
            return run.keyAt(next);
        }
    }

    /// The newest first; none is empty.
    private final List<Remainder> remainders;

    private final KvStore.Cursor stored;

    /// 1 for ascending keys, -1 for descending ones.
    private final int direction;

    /// The newest run with the next key that has a change.
    private @Nullable Remainder nextChange;

    private boolean hasStored;
    private boolean storedIsPassed = true;
    private Bytes changedKey = Bytes.EMPTY;

    /// Null on a stored row, which is copied only if it is wanted.
    private @Nullable Bytes changedValue;

    private OverlayCursor(List<Remainder> remainders, KvStore.Cursor stored, int direction) {
        this.remainders = remainders;
        this.stored = stored;
        this.direction = direction;
        findNextChange();
    }

    /// `runs`: the newest first. `stored`: a new cursor with the same range and direction.
    static KvStore.Cursor of(
            List<SortedChanges> runs,
            KvStore.Cursor stored,
            Bytes from,
            Bytes until,
            boolean backward) {
        List<Remainder> inRange = new ArrayList<>();
        for (SortedChanges run : runs) {
            int start = run.start(from);
            int end = run.end(start, until);
            if (start < end)
                inRange.add(new Remainder(run, backward ? end - 1 : start, end - start));
        }
        return inRange.isEmpty() ? stored : new OverlayCursor(inRange, stored, backward ? -1 : 1);
    }

    @Override
    public boolean next() {
        while (true) {
            if (storedIsPassed) hasStored = stored.next();
            Remainder change = nextChange;
            int order = change == null ? 1 : hasStored ? compare(change.key(), stored.key()) : -1;
            storedIsPassed = hasStored && order >= 0;
            if (change == null || order > 0) {
                changedValue = null;
                return hasStored;
            }
            changedKey = change.key().compact();
            changedValue = change.run.valueAt(change.next);
            passChanges();
            if (changedValue != null) return true;
        }
    }

    @Override
    public boolean skipTo(Bytes target) {
        // It may have read ahead, and no cursor can skip backwards.
        boolean isThere = !storedIsPassed && (!hasStored || stored.key().compareTo(target) >= 0);
        if (direction < 0 || (!isThere && !stored.skipTo(target))) return false;
        storedIsPassed = !isThere;
        for (Remainder each : remainders) {
            int passed = Math.max(0, each.run.start(target) - each.next);
            each.next += passed;
            each.count -= passed;
        }
        remainders.removeIf(each -> each.count <= 0);
        findNextChange();
        return true;
    }

    private int compare(Bytes one, Bytes other) {
        return direction > 0 ? one.compareTo(other) : other.compareTo(one);
    }

    /// Moves all runs past the present key.
    private void passChanges() {
        for (int index = remainders.size() - 1; index >= 0; index--) {
            Remainder each = remainders.get(index);
            if (!each.key().equals(changedKey)) continue;
            each.next += direction;
            if (--each.count == 0) remainders.remove(index);
        }
        findNextChange();
    }

    private void findNextChange() {
        nextChange = null;
        for (Remainder each : remainders)
            if (nextChange == null || compare(each.key(), nextChange.key()) < 0) nextChange = each;
    }

    @Override
    public Bytes key() {
        return changedValue != null ? changedKey : stored.key();
    }

    @Override
    public void keyTo(ReusedBytes target) {
        if (changedValue != null) target.set(changedKey);
        else stored.keyTo(target);
    }

    @Override
    public void valueTo(ReusedBytes target) {
        if (changedValue != null) target.set(value());
        else stored.valueTo(target);
    }

    @Override
    public Bytes value() {
        return changedValue != null ? changedValue.compact() : stored.value();
    }

    @Override
    public void close() {
        stored.close();
    }
}
