package io.capstan.sim.run;

import io.capstan.sim.fault.FaultCounts;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.OperationCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The combined results of a campaign.
public final class CampaignReport {
    private final CampaignOptions options;
    private final List<SeedRun> runs = new ArrayList<>();
    private final OperationCounts tally = new OperationCounts();
    private final FaultCounts faultCounts = new FaultCounts();
    private final Map<String, Long> marks = new TreeMap<>();
    private final Map<String, Long> tablePolicies = new TreeMap<>();
    private final Map<String, Long> levels = new TreeMap<>();
    private long events;
    private long elections;
    private long snapshotsSent;
    private long snapshotsInstalled;
    private long configurationChanges;
    private long virtualNanos;
    private long cpuNanos;
    private long wallNanos;

    CampaignReport(CampaignOptions options) {
        this.options = options;
    }

    void add(SeedRun run) {
        runs.add(run);
        var result = run.result();
        var counters = result.counters();
        tally.add(result.operationCounts());
        faultCounts.add(result.faultCounts());
        counters.marks().forEach((mark, count) -> marks.merge(mark, count, Long::sum));
        counters.readsByLevel().forEach((level, reads) -> levels.merge(level, reads, Long::sum));
        for (TableSpec table : result.plan().config().tables())
            if (!table.policyText().isEmpty())
                tablePolicies.merge(table.policyText(), 1L, Long::sum);
        events += counters.events();
        elections += counters.elections();
        snapshotsSent += counters.snapshotsSent();
        snapshotsInstalled += counters.snapshotsInstalled();
        configurationChanges += counters.configurationChanges();
        virtualNanos += result.virtualNanos();
        cpuNanos += run.cpuNanos();
    }

    void setWallNanos(long nanos) {
        wallNanos = nanos;
    }

    public CampaignOptions options() {
        return options;
    }

    public List<SeedRun> runs() {
        return List.copyOf(runs);
    }

    public List<SeedRun> violated() {
        return runs.stream().filter(run -> run.result().isViolated()).toList();
    }

    public Optional<SeedRun> firstViolated() {
        return violated().stream().findFirst();
    }

    public List<SeedRun> unknown() {
        return runs.stream()
                .filter(run -> !run.result().isViolated() && run.result().unknown().isPresent())
                .toList();
    }

    public OperationCounts tally() {
        return tally;
    }

    public FaultCounts faultCounts() {
        return faultCounts;
    }

    public Map<String, Long> marks() {
        return new TreeMap<>(marks);
    }

    /// How many tables had each policy, by its options; empty if the protocol has none.
    public Map<String, Long> tablePolicies() {
        return new TreeMap<>(tablePolicies);
    }

    /// How many reads were answered at each kind of level.
    public Map<String, Long> levels() {
        return new TreeMap<>(levels);
    }

    public long events() {
        return events;
    }

    public long elections() {
        return elections;
    }

    public long snapshotsSent() {
        return snapshotsSent;
    }

    public long snapshotsInstalled() {
        return snapshotsInstalled;
    }

    public long configurationChanges() {
        return configurationChanges;
    }

    public long virtualNanos() {
        return virtualNanos;
    }

    /// Processor time, summed over the runs.
    public long cpuNanos() {
        return cpuNanos;
    }

    public long wallNanos() {
        return wallNanos;
    }

    public long eventsPerSecond() {
        return cpuNanos == 0 ? 0 : (long) (events * 1e9 / cpuNanos);
    }

    public double speedup() {
        return cpuNanos == 0 ? 0 : (double) virtualNanos / cpuNanos;
    }
}
