package io.capstan.sim.level;

import io.capstan.core.consistency.Consistency;
import io.capstan.sim.scenario.ScenarioInterpreter;
import io.capstan.sim.scenario.ScenarioInterpreter.CommandOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A short history that one level allows and the next stronger one forbids: a scenario whose reads
/// use the weaker level, and the verdicts of the checkers of both levels.
///
/// - `table`: the name of the scenario's table on the page. `cluster`: the number of nodes, then
///   the table's options.
/// - `steps`: the scenario's commands; `LEVEL` stands for the weaker level.
public record LevelSeparation(
        String table,
        String cluster,
        Consistency allowedBy,
        Consistency forbiddenBy,
        List<String> steps) {
    private static final int LINE_WIDTH = 100;
    private static final int COMMAND_WIDTH = 44;

    public LevelSeparation {
        steps = List.copyOf(steps);
    }

    /// Runs the scenario with the weaker level.
    public PlayedHistory play() {
        return playAt(allowedBy);
    }

    /// Whether the forbidden history does not happen when reads use the stronger level.
    public boolean isPreventedAbove() {
        return playAt(forbiddenBy).verdict(1).equals("holds");
    }

    private PlayedHistory playAt(Consistency asked) {
        List<String> commands = new ArrayList<>();
        commands.add(("cluster " + cluster).strip());
        for (String command : steps) commands.add(command.replace("LEVEL", asked.toString()));
        commands.add("judge " + allowedBy);
        commands.add("judge " + forbiddenBy);
        return new PlayedHistory(ScenarioInterpreter.run(commands));
    }

    /// The scenario's output.
    public record PlayedHistory(List<CommandOutput> outputs) {
        public PlayedHistory {
            outputs = List.copyOf(outputs);
        }

        /// Whether the weaker level allows the history and the stronger one forbids it.
        public boolean isSeparated() {
            return verdict(2).equals("holds") && verdict(1).startsWith("violated");
        }

        private String verdict(int fromEnd) {
            return outputs.get(outputs.size() - fromEnd).lines().getFirst();
        }

        /// The commands, each beside the first sentence of its output, without the creation of the
        /// cluster.
        public List<String> lines() {
            List<String> lines = new ArrayList<>();
            for (CommandOutput each : outputs.subList(1, outputs.size())) {
                String said = each.lines().isEmpty() ? "" : each.lines().getFirst();
                List<String> beside = wrapped(said.replaceFirst("\\. .*", "."));
                lines.add(line(each.command(), beside.getFirst()));
                for (int i = 1; i < beside.size(); i++) lines.add(line("", beside.get(i)));
            }
            return lines;
        }

        private static String line(String command, String said) {
            return String.format(Locale.ROOT, "%-" + COMMAND_WIDTH + "s%s", command, said)
                    .stripTrailing();
        }

        private static List<String> wrapped(String said) {
            List<String> lines = new ArrayList<>();
            StringBuilder line = new StringBuilder();
            for (String word : said.split(" ", -1)) {
                if (line.length() + word.length() >= LINE_WIDTH - COMMAND_WIDTH) {
                    lines.add(line.toString());
                    line.setLength(0);
                }
                line.append(line.isEmpty() ? "" : " ").append(word);
            }
            lines.add(line.toString());
            return lines;
        }
    }

    @Override
    public String toString() {
        return table + ": " + allowedBy + " allows what " + forbiddenBy + " forbids";
    }
}
