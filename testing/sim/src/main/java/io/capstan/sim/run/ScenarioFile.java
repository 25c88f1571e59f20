package io.capstan.sim.run;

import io.capstan.recording.scenario.Scenario;
import io.capstan.sim.scenario.ScenarioInterpreter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A scenario in a file, with the result of running it.
public record ScenarioFile(Path file, Scenario scenario) {
    /// Reads and runs the scenario. Throws [UncheckedIOException] if the file cannot be read.
    public static ScenarioFile play(Path file) {
        try {
            return new ScenarioFile(file, ScenarioInterpreter.play(Files.readString(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean matchesTranscript() {
        return scenario.matchesTranscript();
    }

    public List<String> differences() {
        return scenario.differences();
    }

    /// Replaces the transcript in the file by the one of this run.
    public void rewrite() {
        try {
            Files.writeString(file, scenario.actual());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
