package io.capstan.sim.run;

import io.capstan.sim.simulation.SimulationResult;

/// The result of one seed, its real time, and the processor time of its thread, which other load on
/// the machine does not affect.
public record SeedRun(SimulationResult result, long wallNanos, long cpuNanos) {
    public long seed() {
        return result.plan().seed();
    }

    /// The verdict as reports name it.
    public String verdict() {
        return result.isViolated() ? "violated" : result.unknown().isPresent() ? "unknown" : "ok";
    }
}
