package io.capstan.etcd.migrate;

import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Reads all keys of a server at one revision, in pages that grow while they are small.
final class KeysAtRevision {
    private static final int MAX_PAGE_KEYS = 1_024;
    private static final int SMALL_PAGE_BYTES = 2 << 20;

    private final Endpoint server;
    private final long revision;
    private Iterator<KeyValue> page = Collections.emptyIterator();
    private @Nullable Keys rest = Keys.ALL;
    private int limit = 32;

    KeysAtRevision(Endpoint server, long revision) {
        this.server = server;
        this.revision = revision;
    }

    /// Null after the last.
    @Nullable KeyValue next() {
        if (!page.hasNext() && rest != null) {
            Kv.RangeResponse found = read(rest);
            page = found.kvs().iterator();
            rest = found.more() ? rest.from(found.kvs().getLast().key().concat(Keys.ZERO)) : null;
            boolean isSmall =
                    found.kvs().stream().mapToLong(kv -> kv.value().length()).sum()
                            < SMALL_PAGE_BYTES;
            limit = Math.clamp(isSmall ? limit * 2L : limit / 2, 1, MAX_PAGE_KEYS);
        }
        return page.hasNext() ? page.next() : null;
    }

    /// Where large values follow small ones, a page can be too large for either side.
    private Kv.RangeResponse read(Keys keys) {
        try {
            return server.call(
                    "kv/range", Kv.RangeRequest.of(keys, limit, revision), Kv.RangeResponse.class);
        } catch (MigrationFailure | OutOfMemoryError failure) {
            if (limit == 1) throw failure;
            limit = 1;
            return read(keys);
        }
    }
}
