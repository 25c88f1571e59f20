package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Reads a store as if a range of its keys had been deleted. Scans jump over the range.
record ViewWithoutRange(KvStore.View stored, KvBatch.Change.DeleteRange deleted)
        implements KvStore.View {
    @Override
    public Optional<Bytes> get(Bytes key) {
        return deleted.contains(key) ? Optional.empty() : stored.get(key);
    }

    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        return meets(from, until)
                ? new Chain(around(from, until, stored::scan))
                : stored.scan(from, until);
    }

    @Override
    public KvStore.Cursor scanBackward(Bytes from, Bytes until) {
        return meets(from, until)
                ? new Chain(around(from, until, stored::scanBackward).reversed())
                : stored.scanBackward(from, until);
    }

    @Override
    public KvStore.Cursor scanVersions(Bytes from, Bytes until) {
        return meets(from, until) ? scan(from, until) : stored.scanVersions(from, until);
    }

    private boolean meets(Bytes from, Bytes until) {
        return from.compareTo(deleted.until()) < 0
                && (until.isEmpty() || deleted.from().compareTo(until) < 0);
    }

    private List<Part> around(
            Bytes from, Bytes until, BiFunction<Bytes, Bytes, KvStore.Cursor> open) {
        List<Part> parts = new ArrayList<>();
        if (from.compareTo(deleted.from()) < 0)
            parts.add(new Part(from, open.apply(from, deleted.from())));
        if (until.isEmpty() || deleted.until().compareTo(until) < 0)
            parts.add(new Part(deleted.until(), open.apply(deleted.until(), until)));
        return parts;
    }

    private record Part(Bytes from, KvStore.Cursor rows) {}

    private record Chain(List<Part> rest) implements KvStore.Cursor {
        @Override
        public boolean next() {
            while (!rest.isEmpty() && !rest.getFirst().rows.next()) rest.removeFirst().rows.close();
            return !rest.isEmpty();
        }

        /// The parts are cursors of one kind, so either all can skip or none.
        @Override
        public boolean skipTo(Bytes key) {
            for (Part part : rest)
                if (!part.rows.skipTo(key.compareTo(part.from) > 0 ? key : part.from)) return false;
            return true;
        }

        @Override
        public Bytes key() {
            return rest.getFirst().rows.key();
        }

        @Override
        public Bytes value() {
            return rest.getFirst().rows.value();
        }

        @Override
        public void close() {
            rest.forEach(part -> part.rows.close());
        }
    }
}
