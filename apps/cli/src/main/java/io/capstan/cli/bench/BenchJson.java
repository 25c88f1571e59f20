package io.capstan.cli.bench;

import static io.capstan.json.JsonObject.decimal;

import io.capstan.bench.kv.BenchResult;
import io.capstan.json.JsonObject;
import java.util.Optional;

/// The result of a measurement as one JSON object. Figures that are unavailable are left out. With
/// results by second, `seconds` is their list, and the duration is `measured_seconds`.
final class BenchJson {
    private BenchJson() {}

    static String of(Optional<String> table, BenchResult result) {
        boolean bySecond = !result.perSecond().isEmpty();
        JsonObject object = new JsonObject();
        table.ifPresent(name -> object.put("table", name));
        object.put("op", result.load().operation().word())
                .put("in_flight", result.inFlight())
                .put("connections", result.connections())
                .put("value_bytes", result.load().valueBytes())
                .put("keys", result.load().keys())
                .put(bySecond ? "measured_seconds" : "seconds", decimal(result.seconds(), 3))
                .put("operations", result.operations())
                .put("throughput", decimal(result.throughput(), 1))
                .put("p50_millis", decimal(result.p50(), 4))
                .put("p99_millis", decimal(result.p99(), 4))
                .put("p999_millis", decimal(result.p999(), 4))
                .put("max_millis", decimal(result.max(), 4));
        result.clientCpu()
                .ifPresent(cpu -> object.put("client_cpu_seconds_per_1000", decimal(cpu, 6)));
        result.serverCpu()
                .ifPresent(cpu -> object.put("server_cpu_seconds_per_1000", decimal(cpu, 6)));
        object.put("errors", result.errors());
        if (bySecond)
            object.put("seconds", result.perSecond().stream().map(BenchJson::second).toList());
        return object.toString();
    }

    private static JsonObject second(BenchResult.SecondResult second) {
        return new JsonObject()
                .put("operations", second.operations())
                .put("p99_millis", decimal(second.p99(), 4))
                .put("errors", second.errors().values().stream().mapToLong(n -> n).sum());
    }
}
