package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RowsToCleanTest {
    @Test
    void aLoadIsOneRangeAndOtherWritesStaySingle() {
        var toClean = new RowsToClean();
        toClean.beginPass();
        toClean.endPass();
        List<Bytes> keys = new ArrayList<>(List.of(key(1, 5), key(1, 900)));
        for (int row = 0; row < 3_000; row++) keys.add(key(3, row));
        keys.add(key(7, 0));
        keys.add(key(2, 0));

        toClean.addAll(keys);

        RowRanges noted = toClean.beginPass();
        assertThat(keys).allMatch(noted::contains);
        assertThat(noted.count()).isEqualTo(5);
    }

    private static Bytes key(long table, int row) {
        return Bytes.ofLong(table << Integer.SIZE | row);
    }
}
