package io.capstan.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.serving.session.SharedMessage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutputCreditTest {
    private final NodeMemory memory = NodeMemory.ofOneThread(1 << 20);

    @Test
    void aSharedMessageCountsOnceUntilItsLastClientHasIt() {
        SharedMessage message = new SharedMessage(Bytes.wrap(new byte[500_000]));
        List<OutputCredit> clients =
                Stream.generate(() -> new OutputCredit(memory)).limit(10).toList();
        for (OutputCredit each : clients) assertThat(each.tryAdd(message, 0)).isTrue();
        for (OutputCredit each : clients) {
            assertThat(memory.usedBytes()).isEqualTo(500_000);
            each.shrinkTo(0);
        }
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void theAnswersOfManyClientsEndAtTheBudget() {
        assertThat(
                        Stream.generate(() -> new OutputCredit(memory))
                                .limit(10)
                                .filter(each -> each.tryAdd(250_000, 0)))
                .hasSize(4);
    }
}
