package io.capstan.server.telemetry;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.OperationKind;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Metrics of client requests: their number and duration by operation, level and outcome. Used only
/// by the host's thread. Each timer is created when first needed, and found by index.
final class RequestMetrics {
    /// From 100 µs to 10 s; slower requests fall into the last, unbounded bucket.
    static final Duration[] BUCKETS = {
        Duration.ofNanos(100_000),
        Duration.ofNanos(250_000),
        Duration.ofNanos(500_000),
        Duration.ofMillis(1),
        Duration.ofNanos(2_500_000),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(250),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofMillis(2_500),
        Duration.ofSeconds(5),
        Duration.ofSeconds(10)
    };

    private static final String[] LEVELS = {
        "none",
        "linearizable",
        "bounded",
        "causal",
        "read_your_writes",
        "monotonic_reads",
        "eventual"
    };
    private static final String[] OUTCOMES = {"done", "refused", "unknown"};

    private final MeterRegistry registry;
    private final Map<OperationKind, @Nullable Timer[]> timers = new EnumMap<>(OperationKind.class);
    private final Map<ErrorCode, Counter> rejected = new EnumMap<>(ErrorCode.class);
    private final Counter direct;
    private final Counter forwarded;

    RequestMetrics(MeterRegistry registry) {
        this.registry = registry;
        direct = routed("direct");
        forwarded = routed("forwarded");
        // Prometheus sees no increase in a series that begins after its first events.
        for (ErrorCode code : ErrorCode.values()) {
            var _ = rejected(code);
        }
        for (OperationKind kind : OperationKind.values())
            timers.put(kind, new @Nullable Timer[LEVELS.length * OUTCOMES.length]);
    }

    private Counter routed(String route) {
        return Counter.builder(Metric.REQUEST_ROUTED.key())
                .description(Metric.REQUEST_ROUTED.doc())
                .tag("route", route)
                .register(registry);
    }

    void served(boolean wasForwarded) {
        (wasForwarded ? forwarded : direct).increment();
    }

    void answered(Request request, NodeOutcome outcome, long tookNanos) {
        OperationKind kind = OperationKind.of(request.operation());
        timer(kind, level(request), outcome(outcome))
                .record(Math.max(0, tookNanos), TimeUnit.NANOSECONDS);
        if (outcome instanceof Refusal refused) rejected(refused.code()).increment();
    }

    private Timer timer(OperationKind kind, int level, int outcome) {
        @Nullable Timer[] ofKind = Objects.requireNonNull(timers.get(kind));
        int at = level * OUTCOMES.length + outcome;
        Timer known = ofKind[at];
        if (known != null) return known;
        Timer made =
                Timer.builder(Metric.REQUEST_DURATION.key())
                        .description(Metric.REQUEST_DURATION.doc())
                        .tag("operation", kind.label())
                        .tag("consistency", LEVELS[level])
                        .tag("outcome", OUTCOMES[outcome])
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry);
        ofKind[at] = made;
        return made;
    }

    private Counter rejected(ErrorCode code) {
        return rejected.computeIfAbsent(
                code,
                reason ->
                        Counter.builder(Metric.REQUEST_REJECTED.key())
                                .description(Metric.REQUEST_REJECTED.doc())
                                .tag("reason", reason.name().toLowerCase(Locale.ROOT))
                                .register(registry));
    }

    /// Commands and administrative operations have no level: they run in their shard's order. A
    /// digest reads one replica.
    private static int level(Request request) {
        if (!(request.operation() instanceof Query) || request.operation() instanceof Query.Digest)
            return 0;
        return switch (request.level()) {
            case Consistency.Linearizable _ -> 1;
            case Consistency.Bounded _ -> 2;
            case Consistency.Causal _ -> 3;
            case Consistency.ReadYourWrites _ -> 4;
            case Consistency.MonotonicReads _ -> 5;
            case Consistency.Eventual _ -> 6;
        };
    }

    /// A redirect is followed inside the router and never reaches a client; one that could not be
    /// followed has an unknown outcome.
    private static int outcome(NodeOutcome outcome) {
        return switch (outcome) {
            case Outcome.Done _ -> 0;
            case Refusal _ -> 1;
            case Outcome.Unknown _, Outcome.Redirected _ -> 2;
        };
    }
}
