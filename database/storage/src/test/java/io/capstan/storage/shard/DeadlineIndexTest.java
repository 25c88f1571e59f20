package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.kernel.program.Deadline;
import org.junit.jupiter.api.Test;

final class DeadlineIndexTest {
    private final DeadlineIndex index = new DeadlineIndex();

    private void set(long key, long atMillis) {
        index.written(Bytes.ofLong(key), new Deadline(atMillis, 0, 1, Bytes.EMPTY).encode());
    }

    @Test
    void aSearchDoesNotUndoAMove() {
        set(1, 5);
        index.found(new DeadlineIndex.Entry(50, Bytes.ofLong(1)));
        assertThat(index.takeDue(4)).isEmpty();
        assertThat(index.takeDue(5)).contains(Bytes.ofLong(1));
    }

    @Test
    void droppedDeadlinesAreSearchedOnceTheEarlierOnesAreDone() {
        for (int i = 0; i <= DeadlineIndex.MAX_ENTRIES; i++) set(i, 7);
        assertThat(index.needsSearch(7)).isFalse();
        for (int i = 0; i < DeadlineIndex.MAX_ENTRIES; i++)
            index.postpone(index.takeDue(7).orElseThrow(), 1_000);
        assertThat(index.needsSearch(6)).isFalse();
        assertThat(index.needsSearch(7)).isTrue();
    }
}
