package io.capstan.cli.sim;

import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.fault.FaultCounts;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.run.CampaignReport;
import io.capstan.sim.run.SeedRun;
import io.capstan.sim.simulation.RunCounters;
import io.capstan.sim.simulation.SimulationResult;
import io.capstan.sim.workload.OperationCounts;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Reports as JSON, one object per line.
final class JsonReport {
    private final StringBuilder out = new StringBuilder();
    private String separator = "";

    private JsonReport() {
        out.append('{');
    }

    /// The result of one seed.
    static String of(SeedRun run) {
        SimulationResult result = run.result();
        RunCounters counters = result.counters();
        JsonReport json =
                new JsonReport()
                        .field("seed", run.seed())
                        .field("verdict", run.verdict())
                        .field("law", result.violation().map(b -> b.invariant()).orElse(""))
                        .field("story", result.violation().map(b -> b.explanation()).orElse(""))
                        .raw("operations", operations(result.operationCounts()))
                        .raw(
                                "faultsFelt",
                                faultCounts(
                                        result.faultCounts(), result.plan().config().faultKinds()))
                        .field("elections", counters.elections())
                        .field("snapshotsSent", counters.snapshotsSent())
                        .field("snapshotsInstalled", counters.snapshotsInstalled())
                        .field("configurationChanges", counters.configurationChanges());
        return reads(json, counters.marks())
                .raw("marks", numbers(counters.marks()))
                .field("framesRefused", counters.framesRefused())
                .field("replicasStopped", counters.replicasStopped())
                .field("events", counters.events())
                .field("virtualMillis", result.virtualNanos() / 1_000_000)
                .field("restMillis", result.recoveryMillis())
                .field("wallMillis", run.wallNanos() / 1_000_000)
                .field("cpuMillis", run.cpuNanos() / 1_000_000)
                .field("traceHash", result.traceHash())
                .end();
    }

    /// The result of the whole campaign.
    static String of(CampaignReport report, String commit, List<String> missing) {
        JsonReport json =
                new JsonReport()
                        .field("protocol", report.options().protocol())
                        .field("commit", commit)
                        .field("seeds", report.options().seeds())
                        .field("violated", report.violated().size())
                        .field("unknown", report.unknown().size())
                        .raw("missing", strings(missing))
                        .raw("operations", operations(report.tally()))
                        .raw(
                                "faultsFelt",
                                faultCounts(report.faultCounts(), report.options().faults()))
                        .raw("corners", numbers(report.tablePolicies()))
                        .raw("levels", numbers(report.levels()))
                        .field("elections", report.elections())
                        .field("snapshotsSent", report.snapshotsSent())
                        .field("snapshotsInstalled", report.snapshotsInstalled())
                        .field("configurationChanges", report.configurationChanges());
        return reads(json, report.marks())
                .raw("marks", numbers(report.marks()))
                .field("events", report.events())
                .field("eventsPerCoreSecond", report.eventsPerSecond())
                .field("virtualMillis", report.virtualNanos() / 1_000_000)
                .field("wallMillis", report.wallNanos() / 1_000_000)
                .field("cpuMillis", report.cpuNanos() / 1_000_000)
                .end();
    }

    private static JsonReport reads(JsonReport json, Map<String, Long> marks) {
        return json.field("readsByLease", marks.getOrDefault("READ_BY_LEASE", 0L))
                .field("readsByReadIndex", marks.getOrDefault("READ_BY_INDEX", 0L));
    }

    private static String operations(OperationCounts tally) {
        JsonReport json = new JsonReport();
        for (ClientOperation.Result result : ClientOperation.Result.values()) {
            if (result == ClientOperation.Result.PENDING) continue;
            String word = result.name().toLowerCase(Locale.ROOT);
            if (result != ClientOperation.Result.MISMATCH)
                json.field("reads." + word, tally.reads(result));
            json.field("writes." + word, tally.writes(result));
        }
        return json.field("readSuccess", tally.readSuccess())
                .field("writeSuccess", tally.writeSuccess())
                .field("overlap", tally.overlapShare())
                .end();
    }

    private static String faultCounts(FaultCounts felt, List<FaultKind> kinds) {
        Map<String, Long> byWord = new TreeMap<>();
        kinds.forEach(kind -> byWord.put(kind.word(), felt.of(kind)));
        return numbers(byWord);
    }

    private static String numbers(Map<String, Long> numbers) {
        JsonReport json = new JsonReport();
        numbers.forEach(json::field);
        return json.end();
    }

    private static String strings(List<String> texts) {
        return texts.stream().map(JsonReport::quoted).toList().toString();
    }

    private JsonReport field(String name, long value) {
        return raw(name, Long.toString(value));
    }

    private JsonReport field(String name, double value) {
        return raw(name, String.format(Locale.ROOT, "%.4f", value));
    }

    private JsonReport field(String name, String value) {
        return raw(name, quoted(value));
    }

    private JsonReport raw(String name, String value) {
        out.append(separator).append(quoted(name)).append(':').append(value);
        separator = ",";
        return this;
    }

    private String end() {
        return out.append('}').toString();
    }

    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> quoted.append("\\\"");
                case '\\' -> quoted.append("\\\\");
                case '\n' -> quoted.append("\\n");
                default -> {
                    if (c < ' ') quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
                    else quoted.append(c);
                }
            }
        }
        return quoted.append('"').toString();
    }
}
