package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

class RocksBatchFormatTest {
    @Test
    void onlyTheLastChangeOfEachKeyIsWrittenAndInKeyOrder() throws RocksDBException {
        RocksLibrary.load();
        Bytes first = Bytes.utf8("a key that is longer than what is compared first: 1");
        Bytes second = Bytes.utf8("a key that is longer than what is compared first: 2");
        Bytes third = Bytes.wrap(new byte[] {(byte) 0xff});
        KvBatch batch = new KvBatch();
        batch.put(third, first);
        batch.put(second, first);
        batch.delete(first);
        batch.delete(second);
        batch.put(first, third);
        try (var expected = new WriteBatch()) {
            expected.put(first.toArray(), third.toArray());
            expected.delete(second.toArray());
            expected.put(third.toArray(), first.toArray());
            assertThat(RocksBatchFormat.encode(batch, BatchSorter.of(batch)))
                    .isEqualTo(expected.data());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 127, 128, 16_383, 16_384, 2_097_152})
    void theBytesAreThoseOfRocksDb(int length) throws RocksDBException {
        RocksLibrary.load();
        byte[] key = {1, 2};
        byte[] field = new byte[length];
        KvBatch batch = new KvBatch();
        batch.put(Bytes.wrap(key), Bytes.wrap(field));
        batch.delete(Bytes.wrap(field));
        batch.deleteRange(Bytes.wrap(field), Bytes.wrap(key));
        try (var expected = new WriteBatch()) {
            expected.put(key, field);
            expected.delete(field);
            expected.deleteRange(field, key);
            assertThat(RocksBatchFormat.encode(batch, BatchSorter.of(batch)))
                    .isEqualTo(expected.data());
        }
    }
}
