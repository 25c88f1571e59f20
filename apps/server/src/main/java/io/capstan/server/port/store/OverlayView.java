package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import java.util.List;
import java.util.Optional;

/// Reads a store as if some changes had been written to it. It does not matter whether the store
/// has the oldest of them already.
///
/// `runs`: the newest first. `release` runs when the view is closed.
record OverlayView(List<SortedChanges> runs, KvStore.View stored, Runnable release)
        implements KvStore.Snapshot {
    @Override
    public Optional<Bytes> get(Bytes key) {
        for (SortedChanges run : runs) {
            int index = run.indexOf(key);
            if (index >= 0) return Optional.ofNullable(run.valueAt(index)).map(Bytes::compact);
        }
        return stored.get(key);
    }

    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        return OverlayCursor.of(runs, stored.scan(from, until), from, until, false);
    }

    @Override
    public KvStore.Cursor scanBackward(Bytes from, Bytes until) {
        return OverlayCursor.of(runs, stored.scanBackward(from, until), from, until, true);
    }

    @Override
    public KvStore.Cursor scanVersions(Bytes from, Bytes until) {
        return OverlayCursor.of(runs, stored.scanVersions(from, until), from, until, false);
    }

    @Override
    public void close() {
        release.run();
    }
}
