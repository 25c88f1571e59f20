package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import java.util.function.BiConsumer;

/// Shows one stored version of each row: that of a time, or the newest if all are later.
///
/// It steps over a few other versions, and seeks past more. Neighbours mostly have about as many,
/// so after a seek it gives up stepping sooner.
final class OneVersionCursor implements KvStore.Cursor {
    /// A seek costs about so many steps.
    private static final int SEEK_STEPS = 8;

    private static final int STEPS_AFTER_SEEK = 2;

    private final KvStore.View store;
    private final Bytes until;
    private final HybridTime asOf;
    private final BiConsumer<Bytes, Bytes> newest;
    private KvStore.Cursor all;
    private boolean hasEnded;
    private int patience = SEEK_STEPS;
    private long steps;
    private Bytes key = Bytes.EMPTY;
    private Bytes value = Bytes.EMPTY;

    /// `all` is on the next row already.
    private boolean isAhead;

    /// `newest` gets the newest version of each row.
    OneVersionCursor(
            KvStore.View store,
            Bytes from,
            Bytes until,
            HybridTime asOf,
            BiConsumer<Bytes, Bytes> newest) {
        this.store = store;
        this.until = until;
        this.asOf = asOf;
        this.newest = newest;
        all = store.scan(from, until);
    }

    @Override
    public boolean next() {
        if (!isAhead && !hasEnded) passOlder();
        if (hasEnded) return false;
        isAhead = false;
        key = all.key();
        value = all.value();
        newest.accept(key, value);
        if (StoreKeys.stamp(key).isAfter(asOf)) passLater();
        return true;
    }

    private void passOlder() {
        for (int left = patience; left > 0; left--) {
            step();
            if (isOnSameRow()) continue;
            patience = SEEK_STEPS;
            return;
        }
        patience = STEPS_AFTER_SEEK;
        seek(StoreKeys.afterRowOf(key));
    }

    private void passLater() {
        Bytes wanted = StoreKeys.withStamp(key, asOf);
        for (int left = SEEK_STEPS; !hasEnded && all.key().compareTo(wanted) < 0; left--)
            if (left > 0) step();
            else seek(wanted);
        isAhead = !isOnSameRow();
        if (isAhead) return;
        key = all.key();
        value = all.value();
    }

    private boolean isOnSameRow() {
        return !hasEnded && StoreKeys.sameRow(all.key(), key);
    }

    private void step() {
        steps++;
        hasEnded = !all.next();
    }

    private void seek(Bytes target) {
        steps += SEEK_STEPS;
        if (!all.skipTo(target)) {
            KvStore.Cursor passed = all;
            all = store.scan(target, until);
            passed.close();
        }
        step();
    }

    /// What the walk has cost so far.
    long steps() {
        return steps;
    }

    @Override
    public Bytes key() {
        return key;
    }

    @Override
    public Bytes value() {
        return value;
    }

    @Override
    public void close() {
        all.close();
    }
}
