package io.capstan.kernel.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeMemoryTest {
    private final NodeMemory node = NodeMemory.ofOneThread(6400);
    private final NodeMemory part = node.part(3200, new AtomicLong()::addAndGet);

    @Test
    void aPartIsRefusedWhatOthersHoldOfTheWhole() {
        assertThat(node.tryTake(5000)).isTrue();
        assertThat(part.tryTake(1000)).isFalse();
        assertThat(part.tryTake(500)).isTrue();
        assertThat(List.of(part.usedBytes(), node.usedBytes())).containsExactly(500L, 5500L);
    }

    @Test
    void theReserveServesOnlySmallHolders() {
        MemoryAccount large = node.openAccount();
        assertThat(large.tryTake(5600)).isTrue();
        assertThat(large.tryTake(1)).isFalse();
        assertThat(part.openAccount().tryTake(50)).isTrue();
    }

    @Test
    void aClosedAccountHoldsNothing() {
        MemoryAccount account = part.openAccount();
        account.take(9000);
        account.close();
        account.take(1);
        account.release(5);
        assertThat(account.tryTake(1)).isFalse();
        assertThat(node.usedBytes()).isZero();
    }
}
