package io.capstan.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A table whose only shard was recovered at 300 ms, with its entries up to 100 ms.
class LostHistoryTest {
    private static final TableId TABLE = new TableId(2);

    private final Catalog catalog = new Catalog();

    LostHistoryTest() {
        catalog.update(
                CatalogKeys.RECOVERED,
                Optional.of(Bytes.ofLong(HybridTime.ofMillis(300).value())),
                1);
        catalog.update(
                LostHistory.key(new ShardId(2)),
                Optional.of(LostHistory.value(TABLE, HybridTime.ofMillis(100))),
                2);
    }

    @Test
    void aSessionThatSawTheNewShardOfALostSplitIsRefused() {
        assertThat(isRefused(TABLE, 200)).isTrue();
    }

    @Test
    void otherTablesAndTimesAreServed() {
        assertThat(isRefused(new TableId(3), 200)).isFalse();
        assertThat(isRefused(TABLE, 50)).isFalse();
        assertThat(isRefused(TABLE, 400)).isFalse();
    }

    private boolean isRefused(TableId table, long seenMillis) {
        ReadPosition seen =
                BoundsVersion.mark(ReadPosition.atIndex(1, HybridTime.ofMillis(seenMillis)), 1);
        return new LostHistory(catalog)
                .refusal(table, SessionToken.NONE.advance(new ShardId(9), seen, seen.time()))
                .isPresent();
    }
}
