package io.capstan.cli.sim;

import io.capstan.sim.swarm.SimulatedProtocol;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The protocols that a command compares.
final class ProtocolChoice {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    @Parameters(
            paramLabel = "PROTOCOL",
            arity = "0..*",
            description = "Only these replication protocols (default: all).")
    private List<String> names = List.of();

    List<SimulatedProtocol> protocols() {
        try {
            return names.isEmpty()
                    ? SimulatedProtocol.all()
                    : names.stream().map(SimulatedProtocol::named).toList();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(mixee.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }
}
