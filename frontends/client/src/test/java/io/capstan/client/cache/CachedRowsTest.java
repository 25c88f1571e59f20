package io.capstan.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The race of a read with a change of its key.
final class CachedRowsTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private final CachedRows rows = new CachedRows(1_000);

    @Test
    void onlyAReadThatBeganAfterTheLastChangeFillsTheCache() {
        long overtaken = rows.beginFill(KEY);
        rows.invalidate(KEY);
        rows.finishFill(KEY, overtaken, Optional.empty());
        assertThat(rows.find(KEY)).isNull();

        rows.finishFill(KEY, rows.beginFill(KEY), Optional.empty());
        assertThat(rows.find(KEY)).isNotNull();
    }
}
