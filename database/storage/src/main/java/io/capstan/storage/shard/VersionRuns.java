package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.CopiedRows;
import io.capstan.kernel.port.KvStore;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Shows what a [OneVersionCursor] does, for a long scan. It copies a **batch** of versions from
/// the store with one call, and packs those that it shows into a run. So the loops for a row are
/// short, and a block for the cache costs one more copy.
final class VersionRuns implements KvStore.Cursor {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /// A batch that is not packed for the cache ends at this size.
    private static final int BATCH_BYTES = 32 << 10;

    /// If a batch ends with so many versions of a row, it seeks past the others. Batches then begin
    /// with this length and double, as they do at the start.
    private static final int MIN_BATCH_VERSIONS = 8;

    private static final int MAX_BATCH_VERSIONS = 4_096;

    private final KvStore.View store;
    private final Bytes until;
    private final HybridTime asOf;
    private final CachedVersions.Blocks blocks;
    private final int blockBytes;
    private final CopiedRows batch = new CopiedRows();
    private KvStore.Cursor all;
    private boolean hasEnded;
    private int batchVersions;
    private int[] chosen = new int[0];

    /// Where the next block for the cache begins.
    private Bytes blockStart;

    /// The last key that was read, and how many versions of its row were.
    private Bytes lastKey = Bytes.EMPTY;

    private int versionsOfLastRow;
    private PackedVersions shown = PackedVersions.NONE;
    private int index;

    VersionRuns(
            KvStore.View store,
            Bytes from,
            Bytes until,
            HybridTime asOf,
            CachedVersions.Blocks blocks) {
        this.store = store;
        this.until = until;
        this.asOf = asOf;
        this.blocks = blocks;
        blockBytes = blocks.newBlockBytes();
        blockStart = from;
        batchVersions = blockBytes > 0 ? MAX_BATCH_VERSIONS : MIN_BATCH_VERSIONS;
        all = store.scan(from, until);
    }

    @Override
    public boolean next() {
        for (index++; index >= shown.count(); index = 0) {
            if (hasEnded) return false;
            readBatch();
        }
        return true;
    }

    /// The present version and the rest of its batch, to the last of which it moves.
    PackedVersions.Run takeRun() {
        var run = new PackedVersions.Run(shown, index, shown.count());
        index = shown.count() - 1;
        return run;
    }

    private void readBatch() {
        if (versionsOfLastRow >= MIN_BATCH_VERSIONS) seekPastLastRow();
        batch.clear(batchVersions, blockBytes > 0 ? blockBytes : BATCH_BYTES);
        batchVersions = Math.min(MAX_BATCH_VERSIONS, 2 * batchVersions);
        hasEnded = !all.copyNext(batch);

        int first = 0;
        while (first < batch.count() && StoreKeys.sameRow(keyAt(first), lastKey)) first++;
        noteLastRow(first);
        if (first < batch.count() && stampAt(batch.count() - 1) > asOf.value())
            addEarlierOfLastRow();

        if (blockBytes > 0) {
            shown = pack(first, HybridTime.MAX, true);
            offerBlock();
            if (!shown.hasVersionAfter(asOf)) return;
        }
        shown = pack(first, asOf, false);
    }

    private void seekPastLastRow() {
        Bytes after = StoreKeys.afterRowOf(lastKey);
        batchVersions = MIN_BATCH_VERSIONS;
        versionsOfLastRow = 0;
        if (all.skipTo(after)) return;
        KvStore.Cursor passed = all;
        all = store.scan(after, until);
        passed.close();
    }

    /// The versions before `first` belong to the last row of the batch before.
    private void noteLastRow(int first) {
        if (first == batch.count()) {
            versionsOfLastRow += first;
            return;
        }
        int last = batch.count() - 1;
        lastKey = Bytes.wrap(keyAt(last).toArray());
        versionsOfLastRow = 1;
        for (int row = last; row > first && isInRowBefore(row); row--) versionsOfLastRow++;
    }

    /// Its version of the time may lie beyond the batch.
    private void addEarlierOfLastRow() {
        if (hasEnded) return;
        try (KvStore.Cursor earlier =
                store.scanVersions(
                        StoreKeys.withStamp(lastKey, asOf), StoreKeys.afterRowOf(lastKey))) {
            if (earlier.next()) batch.add(earlier);
        }
    }

    /// Of each row from `first` on, the version of that time, or the newest if all are later.
    private PackedVersions pack(int first, HybridTime time, boolean sharesPrefix) {
        int end = batch.count();
        if (first == end) return PackedVersions.NONE;
        if (chosen.length < end) chosen = new int[2 * end];
        int count = 0;
        long newest = 0;
        for (int row = first; row < end; ) {
            int choice = row;
            long stamp = stampAt(row);
            while (++row < end && isInRowBefore(row)) {
                if (stamp <= time.value() || stampAt(row) > time.value()) continue;
                choice = row;
                stamp = stampAt(row);
            }
            chosen[count++] = choice;
            newest = Math.max(newest, stamp);
        }
        int common = sharesPrefix ? PackedVersions.commonLength(keyAt(0), keyAt(end - 1)) : 0;
        return new PackedVersions(batch, chosen, count, common, new HybridTime(newest));
    }

    private void offerBlock() {
        if (!hasEnded && shown.count() == 0) return;
        Bytes end = hasEnded ? until : StoreKeys.nextRowAfter(lastKey);
        if (blockStart.compareTo(end) < 0)
            blocks.packed(
                    new VersionBlock(
                            blockStart.compact(), end.compact(), shown, PackedVersions.NONE));
        blockStart = end;
    }

    private Bytes keyAt(int row) {
        int start = batch.start(2 * row);
        return Bytes.wrap(batch.data(), start, batch.start(2 * row + 1) - start);
    }

    private long stampAt(int row) {
        return ~(long) LONG.get(batch.data(), batch.start(2 * row + 1) - Long.BYTES);
    }

    /// Neighbours nearly always differ in their last bytes, so it compares those first.
    private boolean isInRowBefore(int row) {
        byte[] data = batch.data();
        int start = batch.start(2 * row);
        int end = batch.start(2 * row + 1) - Long.BYTES;
        int endBefore = batch.start(2 * row - 1) - Long.BYTES;
        return (long) LONG.get(data, end - Long.BYTES)
                        == (long) LONG.get(data, endBefore - Long.BYTES)
                && Arrays.equals(data, start, end, data, batch.start(2 * row - 2), endBefore);
    }

    @Override
    public Bytes key() {
        return shown.key(index);
    }

    @Override
    public Bytes value() {
        return shown.value(index);
    }

    @Override
    public void close() {
        all.close();
    }
}
