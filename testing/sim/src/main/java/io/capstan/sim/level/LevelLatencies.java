package io.capstan.sim.level;

import io.capstan.core.consistency.Consistency;
import io.capstan.sim.scenario.ScenarioInterpreter;
import io.capstan.sim.scenario.ScenarioInterpreter.CommandOutput;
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

    private record TableCase(String name, String options) {}

    private static final List<TableCase> TABLES =
            List.of(
                    new TableCase("raft", ""),
                    new TableCase(
                            "quorum, R=1 W=1",
                            "replication=quorum conflict=lww read_quorum=one write_quorum=one"),
                    new TableCase("quorum, R=2 W=2", "replication=quorum conflict=lww"),
                    new TableCase(
                            "quorum, R=1 W=3",
                            "replication=quorum conflict=lww read_quorum=one write_quorum=all"));

    private LevelLatencies() {}

    /// A header with the levels, then one line per table.
    public static List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("median read, a message between nodes takes " + ONE_WAY_DELAY);
        lines.add(line("", LEVELS.stream().map(Consistency::toString).toList()));
        for (TableCase table : TABLES)
            lines.add(
                    line(table.name, LEVELS.stream().map(level -> median(table, level)).toList()));
        return lines;
    }

    private static String line(String name, List<String> cells) {
        StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%-16s", name));
        for (String cell : cells) line.append(String.format(Locale.ROOT, "%17s", cell));
        return line.toString();
    }

    private static String median(TableCase table, Consistency level) {
        List<String> commands = new ArrayList<>();
        commands.add(("cluster 3 " + table.options).strip());
        if (table.options.isEmpty()) commands.add("elect n1");
        commands.add("apart " + ONE_WAY_DELAY);
        commands.add("pass 2s");
        commands.add("median " + READS + " get x " + level + " as A at n3");
        CommandOutput last = ScenarioInterpreter.run(commands).getLast();
        return last.lines().getFirst().startsWith("refused") ? "refused" : last.lines().getFirst();
    }
}
