package io.capstan.verify.live;

import io.capstan.client.FinishedRequest;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.NodeOutcome;
import io.capstan.recording.scenario.OperationLog;
import io.capstan.recording.scenario.ScenarioRequest;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Records the requests of a scenario on real nodes, for `judge`. Answers arrive on the clients'
/// threads and wait in a queue, so that only the scenario's thread uses the log.
final class LiveOperationLog {
    private final OperationLog log = new OperationLog();
    private final long originNanos = System.nanoTime();

    /// At most one for each request under way.
    private final BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();

    /// Records the request, sends it, and calls `then` during a later [#pass].
    CompletableFuture<FinishedRequest> record(
            String process,
            ScenarioRequest request,
            Supplier<CompletionStage<FinishedRequest>> send,
            Consumer<NodeOutcome> then) {
        log.invoked(process, request, now());
        return send.get()
                .thenApply(result -> {
                    answers.add(() -> {
                        log.completed(process, request, result.outcome(), now());
                        then.accept(result.outcome());
                    });
                    return result;
                })
                .toCompletableFuture();
    }

    /// Records the answers that have arrived, and those that arrive within this time.
    void pass(long nanos) throws InterruptedException {
        long until = now() + nanos;
        while (true) {
            Runnable answer = answers.poll(until - now(), TimeUnit.NANOSECONDS);
            if (answer == null) return;
            answer.run();
        }
    }

    List<String> judge(Consistency level) {
        return log.checkLevel(level);
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }
}
