package io.capstan.bench.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.SortedMap;

/// The result of one measurement: one kind of operation with a fixed number of requests in flight.
///
/// - `operations`: how many succeeded within `seconds`. The latencies are theirs, in milliseconds
///   from request to response. If the cluster stalls, the closed loop sends less: requests that
///   were never sent have no latency here.
/// - `errors`: how many failed in the same time, by error code.
/// - `clientCpu`, `serverCpu`: processor seconds per 1,000 operations in the same time; empty if
///   unavailable or if no operation succeeded.
/// - `perSecond`: the same for each second, if the load asks for it.
public record BenchResult(
        KvLoad load,
        int inFlight,
        int connections,
        double seconds,
        long operations,
        double p50,
        double p99,
        double p999,
        double max,
        SortedMap<String, Long> errors,
        OptionalDouble clientCpu,
        OptionalDouble serverCpu,
        List<SecondResult> perSecond) {
    /// The result of one second.
    public record SecondResult(long operations, double p99, SortedMap<String, Long> errors) {}

    public BenchResult {
        perSecond = List.copyOf(perSecond);
    }

    public double throughput() {
        return operations / seconds;
    }

    /// One line of text; the lines of one run are aligned in columns.
    public String text() {
        return String.format(
                Locale.ROOT,
                "%-3s in flight %-5d %,9.0f/s  p50 %8.3f ms  p99 %8.3f ms  p999 %8.3f ms"
                        + "  CPU s/1,000: client %s, servers %s  errors %s",
                load.operation().word(),
                inFlight,
                throughput(),
                p50,
                p99,
                p999,
                text(clientCpu),
                text(serverCpu),
                errors.isEmpty() ? "0" : errors.toString());
    }

    private static String text(OptionalDouble cpu) {
        return cpu.isPresent() ? String.format(Locale.ROOT, "%.4f", cpu.getAsDouble()) : "?";
    }

    /// One aligned line per second: its number, operations, 99th percentile and errors.
    public List<String> linesBySecond() {
        List<String> lines = new ArrayList<>();
        for (SecondResult part : perSecond)
            lines.add(
                    String.format(
                            Locale.ROOT,
                            "%5d s  %,9d/s  p99 %8.3f ms  errors %s",
                            lines.size() + 1,
                            part.operations,
                            part.p99,
                            part.errors.isEmpty() ? "0" : part.errors.toString()));
        return lines;
    }
}
