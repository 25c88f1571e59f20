package io.capstan.sim.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.operation.ClientOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadAfterWriteTest {
    private static final int WRITERS = 3;
    private static final int READERS = 4;

    private final List<Integer> readers = new ArrayList<>();
    private final List<String> readKeys = new ArrayList<>();
    private final List<Runnable> callbacks = new ArrayList<>();
    private boolean canSubmit = true;
    private final ReadAfterWrite readAfterWrite =
            new ReadAfterWrite(
                    WRITERS,
                    READERS,
                    new Randomness(1),
                    (reader, written, done) -> {
                        if (!canSubmit) return false;
                        readers.add(reader);
                        readKeys.add(written.tableAndKey());
                        callbacks.add(done);
                        return true;
                    });

    private void complete(ClientOperation.Kind kind, ClientOperation.Result result) {
        ClientOperation operation =
                new ClientOperation(
                        1,
                        1,
                        kind,
                        "t",
                        "k",
                        Optional.empty(),
                        Optional.of("v"),
                        Consistency.LINEARIZABLE,
                        0);
        operation.complete(result, Optional.empty(), HybridTime.ZERO, 1);
        readAfterWrite.completed(operation);
    }

    @Test
    void anAcknowledgedWriteIsReadAtOnce() {
        for (int i = 0; i < 10; i++) complete(ClientOperation.Kind.PUT, ClientOperation.Result.OK);
        assertThat(readers).containsExactlyInAnyOrder(3, 4, 5, 6);
        assertThat(readKeys).containsOnly("t/k");
    }

    @Test
    void readsAndUnknownWritesTriggerNoRead() {
        for (int i = 0; i < 10; i++) {
            complete(ClientOperation.Kind.GET, ClientOperation.Result.OK);
            complete(ClientOperation.Kind.PUT, ClientOperation.Result.UNKNOWN);
            complete(ClientOperation.Kind.CAS, ClientOperation.Result.MISMATCH);
        }
        assertThat(readers).isEmpty();
    }

    @Test
    void aReaderSubmitsOneReadAtATime() {
        for (int i = 0; i < 10; i++) complete(ClientOperation.Kind.PUT, ClientOperation.Result.OK);
        callbacks.forEach(Runnable::run);
        for (int i = 0; i < 10; i++) complete(ClientOperation.Kind.PUT, ClientOperation.Result.OK);
        assertThat(readers).hasSize(2 * READERS);
    }

    @Test
    void aRefusedReadDoesNotMarkTheReaderBusy() {
        canSubmit = false;
        for (int i = 0; i < 10; i++) complete(ClientOperation.Kind.PUT, ClientOperation.Result.OK);
        canSubmit = true;
        for (int i = 0; i < 10; i++) complete(ClientOperation.Kind.PUT, ClientOperation.Result.OK);
        assertThat(readers).hasSize(READERS);
    }
}
