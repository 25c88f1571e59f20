package io.capstan.sim.simulation;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.FaultSchedule;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.FaultScheduleGenerator;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.SimulationConfigGenerator;
import java.util.List;

/// Everything that determines a run: the same plan gives the same events.
///
/// - `invariants`: whether invariants that clients cannot observe are checked too.
/// - `withoutToleranceCheck`: whether faults are injected even if the cluster does not claim to
///   tolerate them.
/// - `overrides`: the settings that replaced generated ones, and the claimed options that the
///   checks use.
public record SimulationPlan(
        long seed,
        SimulationConfig config,
        FaultSchedule schedule,
        boolean invariants,
        boolean withoutToleranceCheck,
        CampaignOverrides overrides) {

    /// The plan that the seed generates.
    public static SimulationPlan generate(
            long seed,
            String protocol,
            int operations,
            List<FaultKind> allowed,
            boolean invariants) {
        return of(
                SimulationConfigGenerator.generate(seed, protocol, operations, allowed),
                invariants);
    }

    /// This configuration, with the schedule that its seed generates.
    public static SimulationPlan of(SimulationConfig simulationConfig, boolean invariants) {
        return new SimulationPlan(
                simulationConfig.seed(),
                simulationConfig,
                FaultScheduleGenerator.generate(simulationConfig),
                invariants,
                false,
                CampaignOverrides.NONE);
    }

    /// The same plan with these overrides. If they need more nodes, the faults are drawn again.
    public SimulationPlan withOverrides(CampaignOverrides planOverrides) {
        SimulationConfig changed = planOverrides.applyTo(config);
        return new SimulationPlan(
                seed,
                changed,
                changed.nodes() == config.nodes()
                                && changed.faultPeriodMillis() == config.faultPeriodMillis()
                                && planOverrides.operator().isEmpty()
                        ? schedule
                        : FaultScheduleGenerator.generate(changed),
                invariants,
                withoutToleranceCheck,
                planOverrides);
    }

    /// The same plan with another schedule, whose faults are injected even if the cluster does not
    /// claim to tolerate them.
    public SimulationPlan withoutToleranceCheck(FaultSchedule other) {
        return new SimulationPlan(seed, config, other, invariants, true, overrides);
    }

    public SimulationPlan with(FaultSchedule other) {
        return new SimulationPlan(
                seed, config, other, invariants, withoutToleranceCheck, overrides);
    }

    public SimulationPlan with(SimulationConfig other) {
        return new SimulationPlan(
                seed, other, schedule, invariants, withoutToleranceCheck, overrides);
    }
}
