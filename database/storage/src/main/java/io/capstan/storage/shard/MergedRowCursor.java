package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.port.KvStore;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// Walks over the rows of [MergedRows] by routing key: those of the store, and over them the ones
/// that changed since the last batch. Close it.
final class MergedRowCursor implements AutoCloseable {
    private final KvStore.View store;
    private final Bytes section;
    private final NavigableMap<Bytes, VersionedRow> changed;
    private final RowPieces pieces;
    private KvStore.@Nullable Cursor stored;
    private boolean hasStored;
    private Map.@Nullable Entry<Bytes, VersionedRow> ours;
    private Bytes routingKey = Bytes.EMPTY;

    /// The changed rows that the walk covers, in its order.
    private NavigableMap<Bytes, VersionedRow> walked;

    private int direction = 1;

    MergedRowCursor(
            KvStore.View store,
            Bytes section,
            NavigableMap<Bytes, VersionedRow> changed,
            RowPieces pieces) {
        this.pieces = pieces;
        this.store = store;
        this.section = section;
        this.changed = changed;
        walked = changed;
    }

    /// Moves to the first row at or after this routing key; false if there is none.
    boolean seek(Bytes from) {
        close();
        KvStore.Cursor cursor = store.scan(section.concat(from), section.prefixEnd());
        stored = cursor;
        hasStored = cursor.next();
        ours = changed.ceilingEntry(from);
        return findKey();
    }

    /// Moves to the first or last row of a range that has an end, and keeps within it from now on.
    boolean seek(KeyRange keys, boolean descending) {
        Bytes from = section.concat(keys.from());
        Bytes until = section.concat(keys.until());
        KvStore.Cursor cursor =
                descending ? store.scanBackward(from, until) : store.scan(from, until);
        stored = cursor;
        hasStored = cursor.next();
        walked = changed.subMap(keys.from(), true, keys.until(), false);
        if (descending) walked = walked.descendingMap();
        direction = descending ? -1 : 1;
        ours = walked.firstEntry();
        return findKey();
    }

    /// Moves to the next row; false if there is none.
    boolean next() {
        Map.Entry<Bytes, VersionedRow> change = ours;
        KvStore.Cursor cursor = stored;
        boolean isOurs = change != null && change.getKey().equals(routingKey);
        if (hasStored && cursor != null && (!isOurs || storedKey(cursor).equals(routingKey)))
            hasStored = cursor.next();
        if (isOurs) ours = walked.higherEntry(routingKey);
        return findKey();
    }

    private boolean findKey() {
        Bytes theirs = hasStored && stored != null ? storedKey(stored) : null;
        Bytes change = ours == null ? null : ours.getKey();
        if (theirs != null
                && (change == null || direction * Integer.signum(theirs.compareTo(change)) < 0))
            routingKey = theirs;
        else if (change != null) routingKey = change;
        return theirs != null || change != null;
    }

    private Bytes storedKey(KvStore.Cursor cursor) {
        return cursor.key().slice(section.length(), cursor.key().length());
    }

    Bytes routingKey() {
        return routingKey;
    }

    VersionedRow row() {
        if (ours != null && ours.getKey().equals(routingKey)) return ours.getValue();
        if (stored == null) throw new IllegalStateException("a cursor that is on no row");
        return pieces.whole(routingKey, stored.value());
    }

    @Override
    public void close() {
        if (stored != null) stored.close();
        stored = null;
    }
}
