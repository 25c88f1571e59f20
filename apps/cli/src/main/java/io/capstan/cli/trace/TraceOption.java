package io.capstan.cli.trace;

import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Table;
import io.capstan.core.trace.TraceContext;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Option;

/// The option to trace a request through all replicas.
public final class TraceOption {
    private static final long NANOS_A_MICRO = 1_000;
    private static final double MICROS_A_MILLI = 1_000;

    @Option(
            names = "--trace",
            description =
                    "Trace the request through all replicas, and print the trace's id on standard"
                            + " error; 'capstan trace ID' then shows its path.")
    private boolean trace;

    /// Runs `action` with the table. If tracing is on, its requests belong to one trace, and the
    /// trace's id and the latency measured here are printed however `action` ends. The latency is
    /// also reported to the cluster.
    public <T> T runTraced(
            Terminal terminal, ServerOptions server, Table table, Function<Table, T> action) {
        if (!trace) return action.apply(table);
        TraceContext drawn = newTrace();
        Table traced = table.withTrace(drawn);
        long start = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
        long begun = System.nanoTime();
        try {
            return action.apply(traced);
        } finally {
            long took = (System.nanoTime() - begun) / NANOS_A_MICRO;
            terminal.err()
                    .println(
                            String.format(
                                    Locale.ROOT,
                                    "trace %s took %.3f ms",
                                    drawn.id(),
                                    took / MICROS_A_MILLI));
            new TraceQuery(server.credentials())
                    .reportClientSpan(server.addresses(), drawn, start, took);
        }
    }

    /// Zero means "none" for traces and spans, so their ids are made odd.
    private static TraceContext newTrace() {
        SecureRandom entropy = new SecureRandom();
        return new TraceContext(entropy.nextLong(), entropy.nextLong() | 1, entropy.nextLong() | 1);
    }
}
