package io.capstan.cli.sim;

import io.capstan.json.JsonObject;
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
    private static final int SHARE_DIGITS = 4;

    private JsonReport() {}

    /// The result of one seed.
    static String of(SeedRun run) {
        SimulationResult result = run.result();
        RunCounters counters = result.counters();
        JsonObject json =
                new JsonObject()
                        .put("seed", run.seed())
                        .put("verdict", run.verdict())
                        .put("law", result.violation().map(b -> b.invariant()).orElse(""))
                        .put("story", result.violation().map(b -> b.explanation()).orElse(""))
                        .put("operations", operations(result.operationCounts()))
                        .put(
                                "faultsFelt",
                                faultCounts(
                                        result.faultCounts(), result.plan().config().faultKinds()))
                        .put("elections", counters.elections())
                        .put("snapshotsSent", counters.snapshotsSent())
                        .put("snapshotsInstalled", counters.snapshotsInstalled())
                        .put("configurationChanges", counters.configurationChanges());
        return reads(json, counters.marks())
                .put("marks", counters.marks())
                .put("framesRefused", counters.framesRefused())
                .put("replicasStopped", counters.replicasStopped())
                .put("events", counters.events())
                .put("virtualMillis", result.virtualNanos() / 1_000_000)
                .put("restMillis", result.recoveryMillis())
                .put("wallMillis", run.wallNanos() / 1_000_000)
                .put("cpuMillis", run.cpuNanos() / 1_000_000)
                .put("traceHash", result.traceHash())
                .toString();
    }

    /// The result of the whole campaign.
    static String of(CampaignReport report, String commit, List<String> missing) {
        JsonObject json =
                new JsonObject()
                        .put("protocol", report.options().protocol())
                        .put("commit", commit)
                        .put("seeds", report.options().seeds())
                        .put("violated", report.violated().size())
                        .put("unknown", report.unknown().size())
                        .put("missing", spaced(missing))
                        .put("operations", operations(report.tally()))
                        .put(
                                "faultsFelt",
                                faultCounts(report.faultCounts(), report.options().faults()))
                        .put("corners", report.tablePolicies())
                        .put("levels", report.levels())
                        .put("elections", report.elections())
                        .put("snapshotsSent", report.snapshotsSent())
                        .put("snapshotsInstalled", report.snapshotsInstalled())
                        .put("configurationChanges", report.configurationChanges());
        return reads(json, report.marks())
                .put("marks", report.marks())
                .put("events", report.events())
                .put("eventsPerCoreSecond", report.eventsPerSecond())
                .put("virtualMillis", report.virtualNanos() / 1_000_000)
                .put("wallMillis", report.wallNanos() / 1_000_000)
                .put("cpuMillis", report.cpuNanos() / 1_000_000)
                .toString();
    }

    private static JsonObject reads(JsonObject json, Map<String, Long> marks) {
        return json.put("readsByLease", marks.getOrDefault("READ_BY_LEASE", 0L))
                .put("readsByReadIndex", marks.getOrDefault("READ_BY_INDEX", 0L));
    }

    private static JsonObject operations(OperationCounts tally) {
        JsonObject json = new JsonObject();
        for (ClientOperation.Result result : ClientOperation.Result.values()) {
            if (result == ClientOperation.Result.PENDING) continue;
            String word = result.name().toLowerCase(Locale.ROOT);
            if (result != ClientOperation.Result.MISMATCH)
                json.put("reads." + word, tally.reads(result));
            json.put("writes." + word, tally.writes(result));
        }
        return json.put("readSuccess", JsonObject.decimal(tally.readSuccess(), SHARE_DIGITS))
                .put("writeSuccess", JsonObject.decimal(tally.writeSuccess(), SHARE_DIGITS))
                .put("overlap", JsonObject.decimal(tally.overlapShare(), SHARE_DIGITS));
    }

    private static Map<String, Long> faultCounts(FaultCounts felt, List<FaultKind> kinds) {
        Map<String, Long> byWord = new TreeMap<>();
        kinds.forEach(kind -> byWord.put(kind.word(), felt.of(kind)));
        return byWord;
    }

    /// The one list with a blank after each comma, as scripts know it.
    private static JsonObject.Raw spaced(List<String> texts) {
        return new JsonObject.Raw(texts.stream().map(JsonObject::print).toList().toString());
    }
}
