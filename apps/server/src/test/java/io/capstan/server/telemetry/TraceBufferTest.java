package io.capstan.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.trace.TraceStage;
import org.junit.jupiter.api.Test;

/// Tests that the buffer keeps the newest trace points.
class TraceBufferTest {
    private final TraceBuffer book = new TraceBuffer();

    private void add(long trace, int times) {
        for (int i = 0; i < times; i++)
            book.add(
                    new TracePoint(
                            new TraceContext(0, trace, 1),
                            TraceStage.ROUTED,
                            ActorAddress.ofNode(new NodeId(1)),
                            "",
                            i,
                            new LogStamp(0, i)));
    }

    @Test
    void aTraceIsFoundByItsId() {
        add(10, 2);
        add(11, 3);

        assertThat(book.of("0000000000000000000000000000000b")).hasSize(3);
        assertThat(book.of("0000000000000000000000000000000c")).isEmpty();
    }

    @Test
    void theOldestPointsAreOverwritten() {
        add(10, 1);
        add(11, TraceBuffer.CAPACITY);

        assertThat(book.of(new TraceContext(0, 10, 0).id())).isEmpty();
        assertThat(book.since(0).items()).hasSize(TraceBuffer.CAPACITY);
        assertThat(book.since(book.writtenCount() - 2).items()).hasSize(2);
    }
}
