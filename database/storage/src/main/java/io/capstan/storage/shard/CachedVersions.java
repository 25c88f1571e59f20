package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.ReusedBytes;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The store for a reader at the time `asOf`. A forward scan shows one version of each row: that of
/// the time, or the newest if all are later. It reads [VersionBlock]s where there are some, and
/// packs new ones in the gaps.
///
/// @param readsAhead for a part of a scan, which takes the rows of the gaps in runs too
record CachedVersions(KvStore.View store, Blocks blocks, HybridTime asOf, boolean readsAhead)
        implements KvStore.View {
    /// A block that has no neighbour must save one step for so many bytes of a full one: 32 steps
    /// as a rule. [Blocks#takesShortBlocks] is the exception.
    private static final int BLOCK_BYTES_PER_STEP = 2_048;

    private static final int MIN_STEPS_OF_SHORT_BLOCK = 3;

    /// Blocks that are true for the store.
    interface Blocks {
        Blocks NONE = _ -> null;

        @Nullable VersionBlock firstEndingAfter(Bytes key);

        /// 0 to pack none.
        default int newBlockBytes() {
            return 0;
        }

        /// Whether any scan of several rows may leave a block, to save the next one its search.
        default boolean takesShortBlocks() {
            return false;
        }

        default void used(VersionBlock block) {}

        default void packed(VersionBlock block) {}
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

    final class BlockCursor implements KvStore.Cursor {
        private final Bytes until;

        /// Over the present block or gap, which ends at `end`.
        private KvStore.@Nullable Cursor rows;

        private Bytes end;
        private @Nullable BlockPacker packer;
        private boolean hasNeighbour;

        /// Whether `rows` reads a block that has a version after `asOf`.
        private boolean hasLaterRows;

        /// In the place of such a version, the store's; otherwise null.
        private @Nullable Bytes earlierKey;

        private Bytes earlierValue = Bytes.EMPTY;

        private BlockCursor(Bytes from, Bytes until) {
            this.until = until;
            end = from;
        }

        @Override
        public boolean next() {
            earlierKey = null;
            while (rows == null || !rows.next()) if (!openNext()) return false;
            if (hasLaterRows && StoreKeys.stamp(key()).isAfter(asOf)) lookUpEarlier(key());
            return true;
        }

        /// See [VersionBlock.NewestCursor#takeRun]. Each version is the only one of its row.
        PackedVersions.@Nullable Run takeRun() {
            if (rows instanceof VersionRuns gap) return gap.takeRun();
            return rows instanceof VersionBlock.NewestCursor block ? block.takeRun(asOf) : null;
        }

        private boolean openNext() {
            boolean isLast = end.compareTo(until) >= 0;
            hasNeighbour |= rows != null && !isLast;
            if (packer != null && isWorthPacking()) packer.packUntil(end);
            close();
            if (!isLast) rows = open(end);
            return !isLast;
        }

        private KvStore.Cursor open(Bytes from) {
            VersionBlock next = blocks.firstEndingAfter(from);
            if (next != null && next.contains(from)) {
                end = next.until();
                hasLaterRows = next.hasVersionAfter(asOf);
                blocks.used(next);
                return next.scan(from, until);
            }
            end = next != null && next.from().compareTo(until) < 0 ? next.from() : until;
            hasLaterRows = false;
            if (readsAhead) return new VersionRuns(store, from, end, asOf, blocks);
            int blockBytes = blocks.newBlockBytes();
            packer = blockBytes == 0 ? null : new BlockPacker(from, blockBytes, blocks::packed);
            return new OneVersionCursor(
                    store, from, end, asOf, packer == null ? (_, _) -> {} : packer::add);
        }

        private void lookUpEarlier(Bytes key) {
            try (KvStore.Cursor earlier =
                    store.scanVersions(StoreKeys.withStamp(key, asOf), StoreKeys.afterRowOf(key))) {
                if (!earlier.next()) return;
                earlierKey = earlier.key();
                earlierValue = earlier.value();
            }
        }

        private boolean isWorthPacking() {
            return rows instanceof OneVersionCursor gap
                    && (hasNeighbour
                            || (gap.steps() >= MIN_STEPS_OF_SHORT_BLOCK
                                    && blocks.takesShortBlocks())
                            || gap.steps() >= blocks.newBlockBytes() / BLOCK_BYTES_PER_STEP);
        }

        @Override
        public Bytes key() {
            return earlierKey != null ? earlierKey : Objects.requireNonNull(rows).key();
        }

        @Override
        public Bytes value() {
            return earlierKey != null ? earlierValue : Objects.requireNonNull(rows).value();
        }

        @Override
        public void keyTo(ReusedBytes target) {
            if (earlierKey != null) target.set(earlierKey);
            else Objects.requireNonNull(rows).keyTo(target);
        }

        @Override
        public void valueTo(ReusedBytes target) {
            if (earlierKey != null) target.set(earlierValue);
            else Objects.requireNonNull(rows).valueTo(target);
        }

        @Override
        public void close() {
            if (packer != null && isWorthPacking()) packer.packRest();
            if (rows != null) rows.close();
            rows = null;
            packer = null;
        }
    }
}
