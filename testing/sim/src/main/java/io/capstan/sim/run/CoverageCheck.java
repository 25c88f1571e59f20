package io.capstan.sim.run;

import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.membership.liveness.LivenessMark;
import io.capstan.membership.swim.SwimMark;
import io.capstan.node.Protocols;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.simulation.RunCounters;
import io.capstan.sim.swarm.WorkloadPlan;
import io.capstan.sim.transaction.TransactionLoad;
import io.capstan.sim.workload.DirectoryMark;
import io.capstan.sim.workload.OperationCounts;
import io.capstan.sim.workload.ReshardMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks whether a campaign without violations tested enough to mean something.
///
/// Every campaign: clients began at least half of the planned operations, enough of them
/// overlapped, and enough of them succeeded despite the faults. With at least [#FULL_SEEDS] seeds
/// also: reads were answered at every level, every possible fault took effect, and every coverage
/// mark of the protocol and of failure detection was reached. Of these, campaigns of transactions
/// need only the faults and the marks of their workload.
public final class CoverageCheck {
    /// From this number of seeds on, a campaign must have covered everything.
    public static final long FULL_SEEDS = 300;

    private static final double MIN_SUCCESS = 0.6;
    private static final double MIN_OVERLAP = 1.0 / 3;

    /// Operations that a run has not begun by its end are dropped. If requests need all replicas,
    /// clients wait for many deadlines and begin only two thirds.
    private static final double MIN_STARTED = 0.5;

    private CoverageCheck() {}

    /// What this campaign did not cover; empty if it covered enough.
    public static List<String> findGaps(CampaignReport report) {
        List<String> missing = new ArrayList<>();
        OperationCounts tally = report.tally();
        if (report.violated().isEmpty())
            atLeast(missing, "operations begun", startedShare(report), MIN_STARTED);
        atLeast(missing, "reads answered", tally.readSuccess(), MIN_SUCCESS);
        atLeast(missing, "writes answered", tally.writeSuccess(), MIN_SUCCESS);
        atLeast(missing, "operations that overlap another", tally.overlapShare(), MIN_OVERLAP);
        Optional<String> level = report.options().overrides().level().map(RunCounters::levelName);
        boolean full = report.options().seeds() >= FULL_SEEDS;
        if (full && report.options().overrides().reshard())
            checkMarks(missing, report, Stream.of(ReshardMark.values()));
        if (full && report.options().overrides().hasDirectories())
            checkMarks(missing, report, Stream.of(DirectoryMark.values()));
        Optional<WorkloadPlan> workload = report.options().overrides().transactions();
        if (workload.isPresent()) {
            if (full) {
                checkFaultCoverage(missing, report);
                checkMarks(missing, report, workload.get().marks().stream());
            }
            return missing;
        }
        levels(report)
                .filter(kind -> level.map(kind::equals).orElse(full))
                .filter(kind -> !report.levels().containsKey(kind))
                .forEach(kind -> missing.add("no read was answered at " + kind));
        if (full) {
            checkFaultCoverage(missing, report);
            checkMarkCoverage(missing, report);
        }
        return missing;
    }

    /// The share of the planned operations that were begun. A run with a violation ends early.
    private static double startedShare(CampaignReport report) {
        double meant = (double) report.options().operations() * report.options().seeds();
        if (report.options().overrides().transactions().isPresent())
            meant /= TransactionLoad.OPERATIONS_PER_TRANSACTION;
        return (report.tally().allReads() + report.tally().allWrites()) / meant;
    }

    /// Every kind of level that any of the tables supports.
    private static Stream<String> levels(CampaignReport report) {
        return report.runs().stream()
                .flatMap(run -> run.result().plan().config().tables().stream())
                .flatMap(table -> table.guarantees().levels().stream())
                .map(RunCounters::levelName)
                .distinct();
    }

    private static void atLeast(List<String> missing, String what, double is, double least) {
        if (is < least)
            missing.add(
                    String.format(
                            Locale.ROOT,
                            "%s: %.1f %%, needs %.1f %%",
                            what,
                            is * 100,
                            least * 100));
    }

    private static void checkFaultCoverage(List<String> missing, CampaignReport report) {
        for (FaultKind kind : Campaign.toleratedFaults(report.options())) {
            if (report.faultCounts().of(kind) == 0 && report.options().overrides().tolerates(kind))
                missing.add("the fault " + kind.word() + " never took effect");
        }
        boolean changes = Campaign.toleratedFaults(report.options()).contains(FaultKind.MEMBERSHIP);
        if (changes && report.snapshotsInstalled() == 0) missing.add("no snapshot was installed");
        if (changes && report.configurationChanges() == 0)
            missing.add("no configuration was changed");
    }

    private static void checkMarkCoverage(List<String> missing, CampaignReport report) {
        checkMarks(
                missing,
                report,
                Stream.concat(
                        Protocols.named(report.options().protocol())
                                .map(ReplicationProtocol::marks)
                                .orElse(List.of())
                                .stream(),
                        livenessMarks()));
    }

    private static void checkMarks(
            List<String> missing, CampaignReport report, Stream<CoverageMark> marks) {
        marks.map(CoverageMark::name)
                .filter(mark -> !report.marks().containsKey(mark))
                .forEach(mark -> missing.add("the coverage mark " + mark + " was never reached"));
    }

    /// All marks but those that only a large cluster reaches.
    private static Stream<CoverageMark> livenessMarks() {
        return Stream.concat(
                Stream.of(LivenessMark.values())
                        .filter(mark -> mark != LivenessMark.HEARSAY_BELIEVED),
                Stream.of(SwimMark.values()));
    }
}
