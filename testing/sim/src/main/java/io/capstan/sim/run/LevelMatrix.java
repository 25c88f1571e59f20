package io.capstan.sim.run;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.simulation.RunCounters;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.simulation.SimulationResult;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulatedProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// Tests every level on every kind of table under every group of faults. Each cell of the matrix
/// stands for runs whose reads all use that level. The table's guarantees determine the expected
/// result of a cell; any other result is a failure. Each protocol ends with its [NegativeControl]s.
public final class LevelMatrix {
    /// Operations per run.
    private static final int OPERATIONS = 150;

    private static final List<Consistency> LEVELS =
            List.of(
                    Consistency.LINEARIZABLE,
                    new Consistency.Bounded(Duration.ofSeconds(5)),
                    Consistency.CAUSAL,
                    Consistency.READ_YOUR_WRITES,
                    Consistency.MONOTONIC_READS,
                    Consistency.EVENTUAL);

    private static final List<String> FAULTS =
            List.of("none", "network", "process", "disk", "clock");

    /// `faults`: the groups of faults, one for each column.
    private record TableCase(String name, String protocol, String policy, List<String> faults) {
        static TableCase of(SimulatedProtocol protocol, String policy) {
            List<String> faults = new ArrayList<>(FAULTS);
            if (protocol.table(policy).has(Trait.BYZANTINE)) faults.add("byzantine");
            return new TableCase(protocol.title(policy), protocol.name(), policy, faults);
        }
    }

    /// One level on one table under one group of faults.
    ///
    /// - `supported`: whether the table supports the level.
    /// - `reads`: how many reads were answered. `byLeader`: how many of them by the leader alone.
    ///   `refused`: how many were refused.
    /// - `faultsTookEffect`: whether any fault of the group took effect, if the group has any.
    /// - `failure`: the explanation of the first run that violated an invariant or could not be
    ///   checked; empty if there was none.
    public record MatrixCell(
            boolean supported,
            long reads,
            long byLeader,
            long refused,
            boolean faultsTookEffect,
            String failure) {
        private static MatrixCell of(SimulationResult result, Consistency level) {
            SimulationPlan plan = result.plan();
            RunCounters.ReadCounts reads = result.counters().readsAt(level);
            List<FaultKind> kinds = plan.config().faultKinds();
            return new MatrixCell(
                    plan.config().tables().getFirst().guarantees().supports(level),
                    reads.answered(),
                    reads.byLeader(),
                    result.operationCounts().reads(ClientOperation.Result.REFUSED),
                    kinds.isEmpty()
                            || kinds.stream().anyMatch(kind -> result.faultCounts().of(kind) > 0),
                    firstFailure(result));
        }

        private MatrixCell merge(MatrixCell other) {
            return new MatrixCell(
                    supported,
                    reads + other.reads,
                    byLeader + other.byLeader,
                    refused + other.refused,
                    faultsTookEffect || other.faultsTookEffect,
                    failure.isEmpty() ? other.failure : failure);
        }

        /// Whether the result is what the table's guarantees say.
        public boolean isAsExpected() {
            return failure.isEmpty()
                    && faultsTookEffect
                    && (supported ? reads > 0 : reads == 0 && refused > 0);
        }

        @Override
        public String toString() {
            if (!failure.isEmpty()) return "VIOLATED";
            if (!faultsTookEffect) return "NO FAULT";
            if (reads == 0 && refused == 0) return "NO READ";
            if (reads == 0) return supported ? "REFUSED" : "refused";
            String share = byLeader == 0 ? "" : " (" + byLeader * 100 / reads + "%)";
            return (supported ? "holds " : "ANSWERED ") + reads + share;
        }
    }

    private LevelMatrix() {}

    /// Runs the matrix with this many seeds per cell and passes it to `out` line by line. Returns
    /// an explanation for each cell with an unexpected result.
    public static List<String> run(
            List<SimulatedProtocol> protocols, int seeds, int threads, Consumer<String> out) {
        List<String> wrong = new ArrayList<>();
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            for (SimulatedProtocol protocol : protocols) {
                for (String policy : protocol.policiesWithDistinctGuarantees())
                    wrong.addAll(runTable(pool, TableCase.of(protocol, policy), seeds, out));
                for (NegativeControl control : NegativeControl.of(protocol)) {
                    NegativeControl.Finding finding = control.run();
                    finding.summary().forEach(out);
                    if (!finding.isAsExpected()) wrong.add(finding.summary().getFirst());
                }
            }
        }
        return wrong;
    }

    private static List<String> runTable(
            ExecutorService pool, TableCase table, int seeds, Consumer<String> out) {
        List<String> wrong = new ArrayList<>();
        out.accept(table.name);
        out.accept(line("", table.faults));
        for (Consistency level : LEVELS) {
            List<MatrixCell> cells = row(pool, table, level, seeds);
            out.accept(line("  " + level, cells.stream().map(MatrixCell::toString).toList()));
            for (int i = 0; i < cells.size(); i++)
                if (!cells.get(i).isAsExpected())
                    wrong.add(explain(table, level, table.faults.get(i), cells.get(i)));
        }
        return wrong;
    }

    private static String line(String name, List<String> cells) {
        StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%-20s", name));
        for (String cell : cells) line.append(String.format(Locale.ROOT, "%17s", cell));
        return line.toString();
    }

    private static String explain(
            TableCase table, Consistency level, String faults, MatrixCell cell) {
        return table.name
                + ", "
                + level
                + ", "
                + faults
                + ": the table "
                + (cell.supported ? "supports the level" : "does not support the level")
                + ", and "
                + cell.reads
                + " reads were answered, "
                + cell.refused
                + " refused"
                + (cell.faultsTookEffect ? "" : "; no fault took effect")
                + (cell.failure.isEmpty() ? "" : "\n" + cell.failure);
    }

    private static List<MatrixCell> row(
            ExecutorService pool, TableCase table, Consistency level, int seeds) {
        List<Future<MatrixCell>> pending = new ArrayList<>();
        for (String faults : table.faults)
            pending.add(pool.submit(() -> cell(table, level, faults, seeds)));
        return pending.stream().map(LevelMatrix::await).toList();
    }

    private static MatrixCell await(Future<MatrixCell> pending) {
        try {
            return pending.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the matrix was running", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "a run failed with an error of the simulator", e.getCause());
        }
    }

    private static MatrixCell cell(TableCase table, Consistency level, String faults, int seeds) {
        CampaignOptions options =
                new CampaignOptions(
                        table.protocol,
                        1,
                        seeds,
                        OPERATIONS,
                        faults.equals("none") ? List.of() : FaultKind.ofWordOrGroup(faults),
                        true,
                        1,
                        CampaignOverrides.ofPolicy(table.policy).withLevel(level));
        return LongStream.rangeClosed(options.fromSeed(), options.toSeed())
                .mapToObj(
                        seed -> MatrixCell.of(Simulation.run(Campaign.plan(options, seed)), level))
                .reduce(MatrixCell::merge)
                .orElseThrow();
    }

    private static String firstFailure(SimulationResult result) {
        return result.violation()
                .map(InvariantViolation::explanation)
                .or(result::unknown)
                .map(story -> "seed " + result.plan().seed() + ": " + story)
                .orElse("");
    }
}
