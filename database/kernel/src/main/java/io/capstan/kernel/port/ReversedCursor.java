package io.capstan.kernel.port;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The rows of another cursor, last first. It reads them all, so it suits only stores in memory.
final class ReversedCursor implements KvStore.Cursor {
    private final List<Map.Entry<Bytes, Bytes>> rows = new ArrayList<>();
    private int position;

    ReversedCursor(KvStore.Cursor forward) {
        try (forward) {
            while (forward.next()) rows.add(Map.entry(forward.key(), forward.value()));
        }
        position = rows.size();
    }

    @Override
    public boolean next() {
        return --position >= 0;
    }

    @Override
    public Bytes key() {
        return rows.get(position).getKey();
    }

    @Override
    public Bytes value() {
        return rows.get(position).getValue();
    }

    @Override
    public void close() {}
}
