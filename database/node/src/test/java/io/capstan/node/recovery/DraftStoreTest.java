package io.capstan.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.harness.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DraftStoreTest {
    private final Randomness random = new Randomness(1);

    @Test
    void aDraftReadsLikeTheStoreThatItsBatchMakes() {
        for (int round = 0; round < 200; round++) {
            var base = new MemoryStore();
            var expected = new MemoryStore();
            var draft = new DraftStore(base);
            for (int i = 0; i < 20; i++) write(base, expected);
            for (int i = 0; i < 10; i++) write(draft, expected);
            Bytes from = key(random.below(20));
            Bytes until = round % 2 == 0 ? Bytes.EMPTY : key(20 + random.below(20));

            assertThat(draft.get(from)).isEqualTo(expected.latest().get(from));
            assertThat(rows(draft, from, until)).isEqualTo(rows(expected, from, until));
            base.write(draft.asBatch());
            assertThat(rows(base, from, until)).isEqualTo(rows(expected, from, until));
        }
    }

    private void write(KvStore one, KvStore other) {
        KvBatch batch = new KvBatch();
        long at = random.below(40);
        long kind = random.below(8);
        if (kind == 0) batch.deleteRange(key(at), key(at + 1 + random.below(10)));
        else if (kind == 1) batch.delete(key(at));
        else batch.put(key(at), Bytes.ofLong(random.nextLong()));
        one.write(batch);
        other.write(batch);
    }

    private static Bytes key(long number) {
        return Bytes.ofLong(number);
    }

    private static List<Bytes> rows(KvStore store, Bytes from, Bytes until) {
        List<Bytes> rows = new ArrayList<>();
        try (KvStore.Cursor cursor = store.latest().scan(from, until)) {
            while (cursor.next()) rows.add(cursor.key().concat(cursor.value()));
        }
        return rows;
    }
}
