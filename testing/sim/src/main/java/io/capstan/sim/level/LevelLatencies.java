package io.capstan.sim.level;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.recording.scenario.SampleOptions;
import io.capstan.sim.scenario.ScenarioInterpreter;
import io.capstan.sim.scenario.ScenarioInterpreter.CommandOutput;
import io.capstan.sim.swarm.SimulatedProtocol;
import io.capstan.sim.swarm.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The latency of each level when nodes are far apart: the trade-off of PACELC in numbers.
///
/// A session stays near one node, which is not the leader, and reads what it has just written. The
/// times are virtual: they show the network and the protocol, not a machine.
public final class LevelLatencies {
    private static final String ONE_WAY_DELAY = "20ms";
    private static final int READS = 25;

    private static final List<Consistency> LEVELS =
            List.of(
                    Consistency.LINEARIZABLE,
                    new Consistency.Bounded(Duration.ofSeconds(5)),
                    Consistency.CAUSAL,
                    Consistency.READ_YOUR_WRITES,
                    Consistency.MONOTONIC_READS,
                    Consistency.EVENTUAL);

    private LevelLatencies() {}

    /// A header with the levels, then for each table its name and a line of times.
    public static List<String> lines(List<SimulatedProtocol> protocols) {
        List<String> lines = new ArrayList<>();
        lines.add("median read, a message between nodes takes " + ONE_WAY_DELAY);
        lines.add(line(LEVELS.stream().map(Consistency::toString).toList()));
        for (SimulatedProtocol protocol : protocols)
            for (String policy : protocol.policiesWithDistinctGuarantees()) {
                TableSpec table = protocol.table(policy);
                lines.add(protocol.title(policy));
                lines.add(line(LEVELS.stream().map(level -> median(table, level)).toList()));
            }
        return lines;
    }

    private static String line(List<String> cells) {
        StringBuilder line = new StringBuilder();
        for (String cell : cells) line.append(String.format(Locale.ROOT, "%17s", cell));
        return line.toString();
    }

    private static String median(TableSpec table, Consistency level) {
        List<String> commands = new ArrayList<>();
        int nodes = Math.max(3, table.policy().replicas());
        commands.add(
                "cluster "
                        + nodes
                        + " "
                        + SampleOptions.format(PolicyOptions.toOptions(table.policy()), " "));
        if (table.has(Trait.LEADER_TRANSFER)) commands.add("elect n1");
        commands.add("apart " + ONE_WAY_DELAY);
        commands.add("pass 2s");
        commands.add("median " + READS + " get x " + level + " as A at n3");
        CommandOutput last = ScenarioInterpreter.run(commands).getLast();
        return last.lines().getFirst().startsWith("refused") ? "refused" : last.lines().getFirst();
    }
}
