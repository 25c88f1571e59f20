package io.capstan.sqlsim.saga;

import io.capstan.client.saga.SagaValue;
import io.capstan.core.random.Randomness;
import io.capstan.saga.engine.port.HttpAnswer;
import io.capstan.saga.engine.port.HttpCall;
import io.capstan.saga.engine.port.HttpCaller;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/// An HTTP service that does what the manual asks of one, behind a bad network: requests are
/// refused, lost, delayed for seconds and repeated, and answers are lost.
final class SimulatedService implements HttpCaller {
    /// If this header is `true`, the service refuses the request.
    static final String REFUSE = "Refuse";

    private static final long MILLI = 1_000_000;
    private static final long MAX_DELAY_NANOS = 4_000 * MILLI;

    private final ExternalWorkload.Run run;
    private final Randomness random;
    private final Map<String, HttpAnswer> answers = new TreeMap<>();

    /// The keys of the actions that have taken effect.
    private final Set<String> applied = new TreeSet<>();

    private final Set<String> compensated = new TreeSet<>();
    private final SortedMap<String, Long> counters = new TreeMap<>();
    private int inTransit;
    private boolean isHealed;

    SimulatedService(ExternalWorkload.Run run, Randomness random) {
        this.run = run;
        this.random = random;
    }

    @Override
    public Optional<String> refusal(URI url) {
        return Optional.empty();
    }

    @Override
    public CompletionStage<HttpAnswer> send(HttpCall call) {
        var answer = new CompletableFuture<HttpAnswer>();
        after(call.timeout().toNanos(), () -> answer.complete(new HttpAnswer.Unknown("timeout")));
        switch (isHealed ? -1 : random.below(16)) {
            case 0 -> answer.complete(new HttpAnswer.NotSent("connection refused"));
            case 1 -> answer.complete(status(random.pick(List.of(403, 429, 503))));
            case 2 -> deliver(call, 20 * MILLI, _ -> answer.complete(status(500)));
            case 3, 4 -> deliver(call, MAX_DELAY_NANOS, answer::complete);
            case 5 -> {
                deliver(call, 20 * MILLI, answer::complete);
                deliver(call, MAX_DELAY_NANOS, _ -> {});
            }
            default -> deliver(call, 20 * MILLI, answer::complete);
        }
        return answer;
    }

    private void deliver(HttpCall call, long maxDelayNanos, Consumer<HttpAnswer> then) {
        inTransit++;
        after(
                random.below(maxDelayNanos),
                () -> {
                    inTransit--;
                    then.accept(serve(call));
                });
    }

    private HttpAnswer serve(HttpCall call) {
        String key = Objects.requireNonNull(call.headers().get(HttpCall.IDEMPOTENCY_KEY));
        run.world().logEvent(0, "the service gets " + call.url());
        if (compensated.contains(key)) {
            run.marks().accept(SagaWorkload.Mark.REQUEST_AFTER_ITS_COMPENSATION);
            return status(410);
        }
        return answers.computeIfAbsent(key, _ -> serveOnce(key, call));
    }

    private HttpAnswer serveOnce(String key, HttpCall call) {
        if (Boolean.parseBoolean(call.headers().get(REFUSE))) return status(422);
        if (!call.url().getQuery().matches("((\\w+)=\\2&?)*"))
            run.violations().report(ViolationCollector.SAGA, "wrong results in " + call.url());
        String counter = call.url().getPath().substring(1);
        String undone = call.headers().get(HttpCall.COMPENSATES);
        if (undone == null) applied.add(key);
        else compensated.add(undone);
        if (undone == null || applied.contains(undone)) counters.merge(counter, 1L, Long::sum);
        SagaValue token = SagaValue.of(counter.split("/", -1)[1]);
        return new HttpAnswer.Response(
                200, SagaValue.Fields.NONE.with("token", token), Duration.ZERO);
    }

    private static HttpAnswer status(int status) {
        return new HttpAnswer.Response(status, new SagaValue.Null(), Duration.ZERO);
    }

    private void after(long nanos, Runnable event) {
        run.world().scheduler().at(run.world().now() + nanos, event);
    }

    /// Further requests arrive once and in time.
    void heal() {
        isHealed = true;
    }

    boolean isIdle() {
        return inTransit == 0;
    }

    SortedMap<String, Long> counters() {
        return new TreeMap<>(counters);
    }
}
