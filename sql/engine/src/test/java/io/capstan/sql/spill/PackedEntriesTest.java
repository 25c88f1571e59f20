package io.capstan.sql.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.store.KvPage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PackedEntriesTest {
    private static final byte[] LETTERS = {0, 0, 0, 1, (byte) 0x80, (byte) 0xff};

    /// Keys are often equal, or differ only in the number of zeros at their end.
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 5, 50_000})
    void itSortsAsAStableSortOfObjectsDoes(int commonBytes) {
        var random = new Random(commonBytes);
        var packed = new PackedEntries();
        List<KvPage.Entry> entries = new ArrayList<>();
        for (int i = 0; i < (commonBytes > 100 ? 100 : 5_000); i++) {
            byte[] key = new byte[commonBytes + random.nextInt(13)];
            for (int at = commonBytes; at < key.length; at++)
                key[at] = LETTERS[random.nextInt(LETTERS.length)];
            entries.add(new KvPage.Entry(Bytes.wrap(key), Bytes.ofLong(i)));
            packed.add(entries.getLast());
        }
        packed.sort();
        entries.sort(Comparator.comparing(KvPage.Entry::key));

        assertThat(IntStream.range(0, packed.count()).mapToObj(packed::get).toList())
                .isEqualTo(entries);
    }
}
