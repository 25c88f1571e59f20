package io.capstan.kernel.port;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Changes to the store that take effect together, in order.
public final class KvBatch {
    /// One change.
    public sealed interface Change {
        record Put(Bytes key, Bytes value) implements Change {}

        record Delete(Bytes key) implements Change {}

        /// Every key in [from, until).
        record DeleteRange(Bytes from, Bytes until) implements Change {
            public boolean contains(Bytes key) {
                return from.compareTo(key) <= 0 && key.compareTo(until) < 0;
            }
        }
    }

    private final List<Change> changes = new ArrayList<>();
    private long bytes;
    private boolean deletesRange;

    public void put(Bytes key, Bytes value) {
        changes.add(new Change.Put(key, value));
        bytes += key.length() + value.length();
    }

    public void delete(Bytes key) {
        changes.add(new Change.Delete(key));
        bytes += key.length();
    }

    public void deleteRange(Bytes from, Bytes until) {
        changes.add(new Change.DeleteRange(from, until));
        bytes += from.length() + until.length();
        deletesRange = true;
    }

    /// Appends the changes of a later batch.
    public void addAll(KvBatch later) {
        changes.addAll(later.changes);
        bytes += later.bytes;
        deletesRange |= later.deletesRange;
    }

    public boolean deletesRange() {
        return deletesRange;
    }

    public List<Change> changes() {
        return changes;
    }

    public long bytes() {
        return bytes;
    }

    public boolean isEmpty() {
        return changes.isEmpty();
    }
}
