package io.capstan.sim.disk;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Neighbouring keys of a store that cannot be read until it is repaired.
public record BadBlock(KeyRange keys) {
    private static final int MAX_KEYS = 12;

    /// Among the keys with this prefix; empty if there is none.
    public static Optional<BadBlock> draw(KvStore store, Bytes prefix, Randomness random) {
        List<Bytes> all = new ArrayList<>();
        try (KvStore.Cursor rows = store.latest().scan(prefix, prefix.prefixEnd())) {
            while (rows.next()) all.add(rows.key());
        }
        if (all.isEmpty()) return Optional.empty();
        int first = random.below(all.size());
        int last = Math.min(all.size() - 1, first + random.below(MAX_KEYS));
        return Optional.of(
                new BadBlock(
                        new KeyRange(
                                all.get(first), all.get(last).concat(Bytes.wrap(new byte[1])))));
    }

    /// The view, except that a read of these keys runs `found` and throws. Closing it runs
    /// `release`.
    public KvStore.Snapshot in(KvStore.View view, Runnable found, Runnable release) {
        Consumer<Bytes> check =
                key -> {
                    if (!keys.contains(key)) return;
                    found.run();
                    throw new KvStore.Damaged("a simulated block");
                };
        return new KvStore.Snapshot() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                check.accept(key);
                return view.get(key);
            }

            @Override
            public KvStore.Cursor scan(Bytes from, Bytes until) {
                return new CheckedCursor(view.scan(from, until), check);
            }

            @Override
            public void close() {
                release.run();
            }
        };
    }

    private record CheckedCursor(KvStore.Cursor rows, Consumer<Bytes> check)
            implements KvStore.Cursor {
        @Override
        public boolean next() {
            boolean isOnRow = rows.next();
            if (isOnRow) check.accept(rows.key());
            return isOnRow;
        }

        @Override
        public Bytes key() {
            return rows.key();
        }

        @Override
        public Bytes value() {
            return rows.value();
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
