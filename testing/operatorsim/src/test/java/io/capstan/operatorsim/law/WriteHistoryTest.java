package io.capstan.operatorsim.law;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.operatorsim.application.Item;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WriteHistoryTest {
    private final WriteHistory history = new WriteHistory();
    private final int key = history.newKey();

    private void write(long value, int ttlSeconds, long at) {
        history.acknowledge(history.begin(key, value, ttlSeconds, at), at + 1);
    }

    private boolean allows(long value, long expiry, long at) {
        SortedMap<Integer, Item> rows = new TreeMap<>();
        if (value != WriteHistory.ABSENT) rows.put(key, new Item(value, expiry));
        return history.contradiction(rows, at, at).isEmpty();
    }

    private List<Long> allowedAt(long at) {
        return Stream.of(0L, 1L, 2L, 3L).filter(value -> allows(value, Item.NEVER, at)).toList();
    }

    @Test
    void aKeyHasItsLastAcknowledgedValueOrAnUnknownOne() {
        write(1, 0, 10);
        write(2, 0, 20);
        history.begin(key, 3, 0, 30);
        assertThat(allowedAt(40)).containsExactly(2L, 3L);
    }

    @Test
    void aRestoreAllowsOnlyTheStatesDuringItsBackup() {
        write(1, 0, 10);
        write(2, 0, 20);
        write(3, 0, 30);
        history.rewind(15, 25, 35);
        assertThat(allowedAt(40)).containsExactly(1L, 2L);
    }

    @Test
    void anExpiryIsNeitherLostNorProlongedNorEarly() {
        write(1, 60, 10);
        assertThat(allows(1, 60_010, 20)).isTrue();
        assertThat(allows(1, 70_000, 20)).isFalse();
        assertThat(allowedAt(20)).isEmpty();
    }

    @Test
    void aLaterTtlOfTheTableRemovesNoEarlierRow() {
        write(1, 0, 10);
        history.tableGetsTtl(20);
        assertThat(allowedAt(100_000)).containsExactly(1L);
    }
}
