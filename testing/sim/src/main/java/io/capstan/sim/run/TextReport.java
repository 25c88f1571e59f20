package io.capstan.sim.run;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.simulation.SimulationResult;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.WorkloadOptions;
import io.capstan.sim.swarm.WorkloadPlan;
import io.capstan.sim.workload.OperationCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Reports as text.
public final class TextReport {
    private TextReport() {}

    /// One line for one seed.
    public static String line(SeedRun run) {
        SimulationResult result = run.result();
        OperationCounts tally = result.operationCounts();
        return String.format(
                Locale.ROOT,
                "seed %-6d %-8s %5d ops %3.0f%% ok  %4d elections %3d snapshots %3d changes"
                        + "  %8d events %6.1f s virtual %5.2f s cpu  %s",
                run.seed(),
                run.verdict(),
                tally.allReads() + tally.allWrites(),
                success(tally),
                result.counters().elections(),
                result.counters().snapshotsInstalled(),
                result.counters().configurationChanges(),
                result.counters().events(),
                result.virtualNanos() / 1e9,
                run.cpuNanos() / 1e9,
                result.traceHash().substring(0, 12));
    }

    private static double success(OperationCounts tally) {
        long all = tally.allReads() + tally.allWrites();
        double done =
                tally.readSuccess() * tally.allReads() + tally.writeSuccess() * tally.allWrites();
        return all == 0 ? 100 : done / all * 100;
    }

    /// The summary of a campaign.
    public static List<String> summary(CampaignReport report, List<String> missing) {
        List<String> lines = new ArrayList<>();
        OperationCounts tally = report.tally();
        lines.add(
                String.format(
                        Locale.ROOT,
                        "%d seeds: %d violated, %d unknown; %d events, %d per second and core;"
                                + " %.1f h virtual in %.1f s, %.0f times real time per core",
                        report.options().seeds(),
                        report.violated().size(),
                        report.unknown().size(),
                        report.events(),
                        report.eventsPerSecond(),
                        report.virtualNanos() / 3.6e12,
                        report.wallNanos() / 1e9,
                        report.speedup()));
        lines.add(
                String.format(
                        Locale.ROOT,
                        "reads   %d: %.1f %% answered, %d refused, %d unknown",
                        tally.allReads(),
                        tally.readSuccess() * 100,
                        tally.reads(ClientOperation.Result.REFUSED),
                        tally.reads(ClientOperation.Result.UNKNOWN)));
        lines.add(
                String.format(
                        Locale.ROOT,
                        "writes  %d: %.1f %% answered (%d mismatches), %d refused, %d unknown",
                        tally.allWrites(),
                        tally.writeSuccess() * 100,
                        tally.writes(ClientOperation.Result.MISMATCH),
                        tally.writes(ClientOperation.Result.REFUSED),
                        tally.writes(ClientOperation.Result.UNKNOWN)));
        boolean hasLevels = report.options().overrides().transactions().isEmpty();
        if (hasLevels)
            lines.add(
                    String.format(
                            Locale.ROOT,
                            "linearizable %d reads, %d writes, %d of them compare-and-sets",
                            tally.linearizableReads(),
                            tally.linearizableWrites(),
                            tally.compareAndSets()));
        lines.add(
                String.format(
                        Locale.ROOT,
                        "overlap %.1f %%; %d elections, %d snapshots sent, %d installed,"
                                + " %d configuration changes, %d reads by lease, %d by ReadIndex",
                        tally.overlapShare() * 100,
                        report.elections(),
                        report.snapshotsSent(),
                        report.snapshotsInstalled(),
                        report.configurationChanges(),
                        report.marks().getOrDefault("READ_BY_LEASE", 0L),
                        report.marks().getOrDefault("READ_BY_INDEX", 0L)));
        if (hasLevels) lines.add("reads at " + levels(report));
        report.options()
                .overrides()
                .transactions()
                .map(WorkloadPlan::marks)
                .filter(marks -> !marks.isEmpty())
                .ifPresent(marks -> lines.add("committed: " + markCounts(report, marks)));
        lines.add("faults that took effect: " + faultCounts(report));
        if (!report.tablePolicies().isEmpty()) lines.add("tables  " + tablePolicies(report));
        missing.forEach(what -> lines.add("INSUFFICIENT COVERAGE: " + what));
        return lines;
    }

    private static String markCounts(CampaignReport report, List<CoverageMark> marks) {
        return marks.stream()
                .map(mark ->
                        mark.name().toLowerCase(Locale.ROOT).replace('_', '-')
                                + " "
                                + report.marks().getOrDefault(mark.name(), 0L))
                .collect(Collectors.joining(", "));
    }

    private static String levels(CampaignReport report) {
        return report.levels().entrySet().stream()
                .map(level -> level.getKey() + " " + level.getValue())
                .collect(Collectors.joining(", "));
    }

    private static String faultCounts(CampaignReport report) {
        return report.options().faults().stream()
                .map((FaultKind kind) -> kind.word() + " " + report.faultCounts().of(kind))
                .collect(Collectors.joining(", "));
    }

    private static String tablePolicies(CampaignReport report) {
        return report.tablePolicies().entrySet().stream()
                .map(corner -> corner.getValue() + " of " + corner.getKey())
                .collect(Collectors.joining("; "));
    }

    /// A violation: its explanation, the shrunk schedule, and the command that reproduces it.
    /// `faults` is the value from the command line.
    public static List<String> failure(
            SimulationResult original, SimulationResult shrunk, String faults, String commit) {
        InvariantViolation breach = shrunk.violation().orElseThrow();
        List<String> lines = new ArrayList<>();
        lines.add("");
        lines.add(
                String.format(
                        Locale.ROOT,
                        "seed %d violates %s at %.6f s (commit %s, trace %s)",
                        original.plan().seed(),
                        breach.invariant(),
                        breach.nanos() / 1e9,
                        commit,
                        original.traceHash()));
        breach.explanation().lines().forEach(line -> lines.add("  " + line));
        lines.add("the cluster: " + shrunk.plan().config());
        lines.add(
                "the schedule, shrunk from "
                        + original.plan().schedule().faults().size()
                        + " to "
                        + shrunk.plan().schedule().faults().size()
                        + " faults; to reproduce the violation:");
        lines.addAll(
                reproductionCommand(shrunk.plan(), original.plan().config().workload(), faults));
        return lines;
    }

    private static List<String> reproductionCommand(
            SimulationPlan plan, WorkloadOptions drawn, String faults) {
        List<String> lines = new ArrayList<>();
        WorkloadOptions load = plan.config().workload();
        lines.add(
                "./capstan sim "
                        + plan.config().protocol()
                        + " --seeds "
                        + plan.seed()
                        + " --ops "
                        + drawn.operations()
                        + (load.operations() == drawn.operations()
                                ? ""
                                : " --only " + load.operations())
                        + (faults.equals("all") ? "" : " --faults " + faults)
                        + (load.clients() == drawn.clients() ? "" : " --clients " + load.clients())
                        + (plan.invariants() ? "" : " --invariants off")
                        + (plan.overrides().equals(CampaignOverrides.NONE)
                                ? ""
                                : " " + plan.overrides())
                        + " --trace --schedule - <<'END'");
        plan.schedule().faults().forEach(fault -> lines.add(fault.toString()));
        lines.add("END");
        return lines;
    }
}
