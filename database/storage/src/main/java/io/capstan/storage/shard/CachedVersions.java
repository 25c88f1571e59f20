package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A snapshot of the store for one reader thread, in which ranges that earlier scans have read come
/// from their [VersionBlock]s. It can pack the other ranges that it reads into new blocks.
final class CachedVersions implements KvStore.View {
    private final KvStore.View store;
    private final List<VersionBlock> blocks;
    private final int newBlockBytes;

    /// For the loop, once the reader has ended.
    final List<VersionBlock> used = new ArrayList<>();

    final List<VersionBlock> packed = new ArrayList<>();

    /// `blocks`: ascending, and true for this snapshot. `newBlockBytes`: 0 to pack none.
    CachedVersions(KvStore.View store, List<VersionBlock> blocks, int newBlockBytes) {
        this.store = store;
        this.blocks = blocks;
        this.newBlockBytes = newBlockBytes;
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        return store.get(key);
    }

    /// Both bounds must lie between rows.
    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        return new BlockCursor(from, until);
    }

    @Override
    public KvStore.Cursor scanBackward(Bytes from, Bytes until) {
        return store.scanBackward(from, until);
    }

    @Override
    public KvStore.Cursor scanVersions(Bytes from, Bytes until) {
        return store.scanVersions(from, until);
    }

    private @Nullable VersionBlock firstEndingAfter(Bytes key) {
        int low = 0;
        for (int high = blocks.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (blocks.get(middle).until.compareTo(key) <= 0) low = middle + 1;
            else high = middle;
        }
        return low < blocks.size() ? blocks.get(low) : null;
    }

    /// Reads blocks, and the store in the gaps between them.
    private final class BlockCursor implements KvStore.Cursor {
        private final Bytes until;

        /// Where the present block or gap ends.
        private Bytes end;

        private @Nullable VersionBlock block;
        private int index;
        private int endIndex;
        private KvStore.@Nullable Cursor gap;

        BlockCursor(Bytes from, Bytes until) {
            this.until = until;
            end = from;
        }

        @Override
        public boolean next() {
            while (!(block != null ? ++index < endIndex : gap != null && gap.next())) {
                close();
                if (end.compareTo(until) >= 0) return false;
                open(end);
            }
            return true;
        }

        private void open(Bytes from) {
            VersionBlock next = firstEndingAfter(from);
            if (next != null && next.contains(from)) {
                block = next;
                index = next.countBefore(from) - 1;
                endIndex = next.countBefore(until);
                end = next.until;
                used.add(next);
                return;
            }
            end = next != null && next.from.compareTo(until) < 0 ? next.from : until;
            KvStore.Cursor stored = store.scan(from, end);
            gap =
                    newBlockBytes == 0
                            ? stored
                            : new PackingCursor(stored, from, end, newBlockBytes, packed);
        }

        @Override
        public Bytes key() {
            return block != null ? block.key(index) : Objects.requireNonNull(gap).key();
        }

        @Override
        public Bytes value() {
            return block != null ? block.value(index) : Objects.requireNonNull(gap).value();
        }

        @Override
        public void close() {
            if (gap != null) gap.close();
            gap = null;
            block = null;
        }
    }
}
