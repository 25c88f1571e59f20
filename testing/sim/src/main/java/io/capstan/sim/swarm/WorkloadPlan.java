package io.capstan.sim.swarm;

import io.capstan.core.consistency.Trait;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.FaultKind;
import java.util.List;

/// A workload that replaces the single requests of a run. Its `toString` gives the command-line
/// options that choose it.
public interface WorkloadPlan {
    /// The tables that it needs instead of those that the seed generated. Those of the default
    /// protocol get the run's protocol, if that orders writes too.
    List<TableSpec> tables(SimulationConfig drawn);

    /// The configuration with whatever else it needs.
    default SimulationConfig adjust(SimulationConfig drawn) {
        return drawn;
    }

    /// Whether it can run on tables with the protocol and the options of this one.
    default boolean suits(TableSpec table) {
        return table.has(Trait.TRANSACTIONS);
    }

    /// Whether faults of this kind may occur beside it; others are skipped.
    default boolean tolerates(FaultKind kind) {
        return true;
    }

    /// Whether its laws hold if a disk is lost with writes that no other replica has yet.
    default boolean toleratesLostWrites() {
        return false;
    }

    /// What a long campaign must have done at least once.
    default List<CoverageMark> marks() {
        return List.of();
    }

    /// Whether it creates directory tables itself, so that those of [#tables] stay as they are.
    default boolean createsDirectories() {
        return false;
    }
}
