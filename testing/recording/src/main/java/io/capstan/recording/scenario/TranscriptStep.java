package io.capstan.recording.scenario;

import java.util.ArrayList;
import java.util.List;

/// A part of a transcript: comments, commands and their output.
public record TranscriptStep(List<String> comments, List<String> commands, String output) {
    private static final String OUTPUT_SEPARATOR = "----";

    public TranscriptStep {
        comments = List.copyOf(comments);
        commands = List.copyOf(commands);
    }

    /// Parses a transcript. Throws [IllegalArgumentException] if the line of dashes is missing
    /// after a command.
    public static List<TranscriptStep> parse(String text) {
        List<TranscriptStep> steps = new ArrayList<>();
        List<String> comments = new ArrayList<>();
        List<String> commands = new ArrayList<>();
        List<String> lines = text.lines().toList();
        int at = 0;
        while (at < lines.size()) {
            String line = lines.get(at++);
            if (line.equals(OUTPUT_SEPARATOR)) {
                List<String> output = new ArrayList<>();
                while (at < lines.size() && !lines.get(at).isBlank()) output.add(lines.get(at++));
                steps.add(new TranscriptStep(comments, commands, String.join("\n", output)));
                comments = new ArrayList<>();
                commands = new ArrayList<>();
            } else if (line.startsWith("#") || (line.isBlank() && commands.isEmpty())) {
                comments.add(line);
            } else if (!line.isBlank()) {
                commands.add(line.strip());
            }
        }
        if (!commands.isEmpty())
            throw new IllegalArgumentException("no '----' after '" + commands.getLast() + "'");
        return steps;
    }

    public TranscriptStep withOutput(String newOutput) {
        return new TranscriptStep(comments, commands, newOutput);
    }

    public static String print(List<TranscriptStep> steps) {
        StringBuilder text = new StringBuilder();
        for (TranscriptStep step : steps) {
            if (!text.isEmpty() && (step.comments.isEmpty() || !step.comments.getFirst().isBlank()))
                text.append('\n');
            step.comments.forEach(line -> text.append(line).append('\n'));
            step.commands.forEach(line -> text.append(line).append('\n'));
            text.append(OUTPUT_SEPARATOR).append('\n');
            if (!step.output.isEmpty()) text.append(step.output).append('\n');
        }
        return text.toString();
    }
}
