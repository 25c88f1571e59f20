package io.capstan.transfer.read;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ImportDuplicateKeysTest {
    @Test
    void aRepeatedKeyIsRefusedBeyondWhatTheHeapHolds() throws IOException {
        var keys = new ImportDuplicateKeys();
        long last = ImportDuplicateKeys.MAX_HEAP_SLOTS / 2 + 9;
        for (long key = 0; key <= last; key++) keys.check(Bytes.ofLong(key), key);

        for (long key : new long[] {0, last})
            assertThatThrownBy(() -> keys.check(Bytes.ofLong(key), 1))
                    .isInstanceOf(MalformedRow.class);
    }
}
