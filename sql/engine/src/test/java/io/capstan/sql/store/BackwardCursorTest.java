package io.capstan.sql.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Reading from the end of a range with forward scans.
class BackwardCursorTest {
    private final MemoryKvDatabase store = new MemoryKvDatabase();

    @BeforeEach
    void createKeyspace() {
        store.createKeyspace("k", Map.of("partitioning", "range"));
    }

    @Test
    void theLastRowCostsFewRoundTrips() {
        for (long key = 1; key <= 50_000; key++)
            store.put("k", Bytes.ofLong(key), Bytes.EMPTY, null);
        var cursor =
                new BackwardCursor(this::scan, new KvScan("k", Bytes.EMPTY, Bytes.EMPTY, 1, null));
        assertThat(cursor.nextPage().getFirst().key()).isEqualTo(Bytes.ofLong(50_000));
        assertThat(store.roundTrips()).isLessThan(30);
    }

    @Test
    void anyRangeOfUnevenKeysComesInExactlyTheOppositeOrder() {
        var random = new Random(1);
        for (int i = 0; i < 5000; i++) store.put("k", key(random), Bytes.EMPTY, null);
        for (int i = 0; i < 100; i++) {
            var range =
                    new KvScan("k", key(random), i % 5 == 0 ? Bytes.EMPTY : key(random), 1, null);
            var cursor = new BackwardCursor(this::scan, range);
            List<KvPage.Entry> found = new ArrayList<>();
            for (var page = cursor.nextPage(); !page.isEmpty(); page = cursor.nextPage())
                found.addAll(page);
            assertThat(found).isEqualTo(new KvCursor(this::scan, range).readAll().reversed());
        }
    }

    private KvPage scan(KvScan scan) {
        return store.scan(scan, null);
    }

    private static Bytes key(Random random) {
        byte[] key = new byte[random.nextInt(1, 12)];
        for (int i = 0; i < key.length; i++) key[i] = (byte) random.nextInt(-1, 2);
        return Bytes.wrap(key);
    }
}
