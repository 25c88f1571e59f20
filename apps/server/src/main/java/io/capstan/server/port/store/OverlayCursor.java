package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.core.port.KvStore;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Iterates over stored rows as if some changes had been written to them.
final class OverlayCursor implements KvStore.Cursor {
    private final NavigableMap<Bytes, Optional<Bytes>> changes;
    private final KvStore.Cursor stored;
    private Map.@Nullable Entry<Bytes, Optional<Bytes>> nextChange;
    private boolean hasStored;
    private Bytes key = Bytes.EMPTY;
    private Optional<Bytes> value = Optional.empty();

    /// `changes` must stay as they are; an empty value is a deletion.
    OverlayCursor(
            NavigableMap<Bytes, Optional<Bytes>> changes,
            KvStore.View view,
            Bytes from,
            Bytes until) {
        this.changes = until.isEmpty() ? changes : changes.headMap(until, false);
        nextChange = this.changes.ceilingEntry(from);
        stored = view.scan(from, until);
        hasStored = stored.next();
    }

    @Override
    public boolean next() {
        while (hasStored || nextChange != null) {
            if (nextChange != null
                    && (!hasStored || nextChange.getKey().compareTo(stored.key()) <= 0)) {
                key = nextChange.getKey();
                value = nextChange.getValue();
                nextChange = changes.higherEntry(key);
            } else {
                key = stored.key();
                value = Optional.of(stored.value());
            }
            if (hasStored && stored.key().equals(key)) hasStored = stored.next();
            if (value.isPresent()) return true;
        }
        return false;
    }

    @Override
    public Bytes key() {
        return key;
    }

    @Override
    public Bytes value() {
        return value.orElseThrow();
    }

    @Override
    public void close() {
        stored.close();
    }
}
