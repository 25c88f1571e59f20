package io.capstan.bench.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.stream.Collectors;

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

    /// One JSON object on one line; figures that are unavailable are left out. With results by
    /// second, `seconds` is their list, and the duration is `measured_seconds`.
    public String json() {
        return String.format(
                        Locale.ROOT,
                        "{\"op\":\"%s\",\"in_flight\":%d,\"connections\":%d,\"value_bytes\":%d,"
                                + "\"keys\":%d,\"%s\":%.3f,\"operations\":%d,"
                                + "\"throughput\":%.1f,\"p50_millis\":%.4f,\"p99_millis\":%.4f,"
                                + "\"p999_millis\":%.4f,\"max_millis\":%.4f",
                        load.operation().word(),
                        inFlight,
                        connections,
                        load.valueBytes(),
                        load.keys(),
                        perSecond.isEmpty() ? "seconds" : "measured_seconds",
                        seconds,
                        operations,
                        throughput(),
                        p50,
                        p99,
                        p999,
                        max)
                + json("client_cpu_seconds_per_1000", clientCpu)
                + json("server_cpu_seconds_per_1000", serverCpu)
                + ",\"errors\":{"
                + errors.entrySet().stream()
                        .map(error -> "\"" + error.getKey() + "\":" + error.getValue())
                        .collect(Collectors.joining(","))
                + "}"
                + (perSecond.isEmpty() ? "" : ",\"seconds\":" + secondsJson())
                + "}";
    }

    private String secondsJson() {
        return perSecond.stream()
                .map(part ->
                        String.format(
                                Locale.ROOT,
                                "{\"operations\":%d,\"p99_millis\":%.4f,\"errors\":%d}",
                                part.operations,
                                part.p99,
                                part.errors.values().stream().mapToLong(n -> n).sum()))
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static String json(String name, OptionalDouble cpu) {
        return cpu.isPresent()
                ? String.format(Locale.ROOT, ",\"%s\":%.6f", name, cpu.getAsDouble())
                : "";
    }
}
