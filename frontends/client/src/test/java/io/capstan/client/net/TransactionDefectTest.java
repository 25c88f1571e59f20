package io.capstan.client.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.ClientOptions;
import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.Requester;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.client.transaction.TransactionPort;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.TransactionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// An unexpected exception in a step must reach the caller, who would otherwise wait for ever.
class TransactionDefectTest {
    private final RuntimeException defect = new IllegalStateException("a defect");

    private final class BreakingPort implements TransactionPort {
        final ArrayDeque<Consumer<NodeOutcome>> waiting = new ArrayDeque<>();

        @Override
        public long monotonicNanos() {
            return 0;
        }

        @Override
        public Duration requestDeadline() {
            return Duration.ofSeconds(1);
        }

        @Override
        public void submit(ClientRequest request, Consumer<NodeOutcome> then) {

            waiting.add(then);
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            throw defect;
        }
    }

    @Test
    void aLateDefectFailsTheStepAndEndsTheTransaction() {
        var port = new BreakingPort();
        var transaction =
                TransactionCore.begin(
                        port, new TransactionId(1_000, 7), TransactionOptions.DEFAULT, 10);
        var table = new TableEntry(new TableId(2), "t", TablePolicy.DEFAULT);
        List<RuntimeException> failures = new ArrayList<>();
        transaction.write(table, new Mutation.Delete(Bytes.utf8("k")));
        transaction.commit().whenDone(unused -> {}, failures::add);

        // The commit is repeated after a pause, which the port cannot schedule.
        var aborted = new TransactionResult.Aborted(ErrorCode.COMMIT_INTERRUPTED, "an election");
        port.waiting
                .remove()
                .accept(
                        new Outcome.Done(
                                aborted,
                                ShardId.SYSTEM,
                                ReadPosition.atIndex(1, HybridTime.ZERO),
                                HybridTime.ZERO));

        assertThat(failures).containsExactly(defect);
        assertThatThrownBy(transaction::savepoint).hasMessageContaining("has ended");
    }

    @Test
    void aLateDefectFailsTheFutureAndAnImmediateOneIsThrown() throws IOException {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var loop =
                        new ClientEventLoop(
                                List.of(new Address("127.0.0.1", silent.getLocalPort())),
                                ClientOptions.DEFAULT,
                                Optional.empty(),
                                Optional.empty(),
                                true,
                                () -> Requester.FOREGROUND)) {
            var port = new EventLoopPort(loop, Duration.ofSeconds(1));
            Promise<String> step = new Promise<>();
            var future = port.start(() -> step).toCompletableFuture();

            step.fail(defect);

            assertThat(future.exceptionNow()).isSameAs(defect);
            assertThatThrownBy(() -> port.start(() -> step)).isSameAs(defect);
        }
    }
}
