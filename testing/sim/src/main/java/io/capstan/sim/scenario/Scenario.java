package io.capstan.sim.scenario;

import java.util.ArrayList;
import java.util.List;

/// A transcript that was run: the expected text and the actual one.
public record Scenario(String expected, String actual) {
    /// Runs a transcript from the beginning. An invalid command puts its error message into the
    /// transcript.
    public static Scenario play(String text) {
        List<TranscriptStep> steps = new ArrayList<>();
        ScenarioInterpreter stage = new ScenarioInterpreter();
        for (TranscriptStep step : TranscriptStep.parse(text)) {
            List<String> said = new ArrayList<>();
            for (String command : step.commands()) said.addAll(stage.execute(command));
            steps.add(step.withOutput(String.join("\n", said)));
        }
        return new Scenario(text, TranscriptStep.print(steps));
    }

    /// A command and its output.
    public record CommandOutput(String command, List<String> lines) {
        public CommandOutput {
            lines = List.copyOf(lines);
        }
    }

    /// Runs commands one by one.
    public static List<CommandOutput> run(List<String> commands) {
        ScenarioInterpreter stage = new ScenarioInterpreter();
        return commands.stream()
                .map(command -> new CommandOutput(command, stage.execute(command)))
                .toList();
    }

    public boolean matchesTranscript() {
        return expected.strip().equals(actual.strip());
    }

    /// Every line that differs: `-` expected, `+` actual.
    public List<String> differences() {
        List<String> was = expected.lines().toList();
        List<String> is = actual.lines().toList();
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < Math.max(was.size(), is.size()); i++) {
            String before = i < was.size() ? was.get(i) : "";
            String after = i < is.size() ? is.get(i) : "";
            if (!before.equals(after)) {
                lines.add((i + 1) + " - " + before);
                lines.add((i + 1) + " + " + after);
            }
        }
        return lines;
    }
}
