package io.capstan.cli.doctor;

import io.capstan.client.net.Address;
import io.capstan.server.config.MachineRequirements;
import java.util.List;
import java.util.function.Consumer;

/// Runs all checks of this machine in order. Takes a few seconds.
public final class MachineChecks {
    private final MachineRequirements requirements;

    public MachineChecks(MachineRequirements requirements) {
        this.requirements = requirements;
    }

    /// Reports each result at once. `nodes`: the known nodes of the cluster; `needed`: they were
    /// named explicitly, so they must be reachable.
    public void run(List<Address> nodes, boolean needed, Consumer<CheckResult> told)
            throws InterruptedException {
        LocalClockCheck clock = new LocalClockCheck();
        ResourceChecks.run().forEach(told);
        new DiskChecks(requirements).run().forEach(told);
        PortChecks.run(requirements).forEach(told);
        new PeerChecks(requirements).run(nodes, needed).forEach(told);
        told.accept(clock.check(requirements));
    }
}
