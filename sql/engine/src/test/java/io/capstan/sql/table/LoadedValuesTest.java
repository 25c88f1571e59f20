package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.sql.memory.LoadedValues;
import io.capstan.sql.memory.SessionMemory;
import io.capstan.sql.memory.SqlMemory;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LoadedValuesTest {
    private static final long VALUE_BYTES = 30 << 20;

    private final NodeMemory node = new NodeMemory(20 * VALUE_BYTES, new AtomicLong()::addAndGet);
    private final LoadedValues loaded =
            new SessionMemory(new SqlMemory(node), () -> 0).statement().loadedValues();
    private int reads;

    private void use(int value) {
        Bytes name = Bytes.ofLong(value);
        if (loaded.get(name) != null) return;
        loaded.makeRoom(name, VALUE_BYTES);
        loaded.add(name, "content", VALUE_BYTES);
        reads++;
    }

    @Test
    void aScanKeepsOnlyItsPresentValue() {
        for (int value = 0; value < 50; value++) use(value);
        assertThat(node.usedBytes()).isLessThan(2 * VALUE_BYTES);
    }

    @Test
    void theOuterValueOfAJoinStaysWhileInnerOnesPass() {
        for (int inner = 1; inner <= 50; inner++) {
            use(0);
            use(inner);
        }
        assertThat(reads).isEqualTo(2 + 50);
    }

    @Test
    void valuesThatReturnLeaveMostOfTheMemoryToOthers() {
        for (int i = 0; i < 100; i++) use(i % 25);
        assertThat(node.usedBytes()).isLessThan(6 * VALUE_BYTES);
    }
}
