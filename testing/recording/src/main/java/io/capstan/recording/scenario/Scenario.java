package io.capstan.recording.scenario;

import java.util.ArrayList;
import java.util.List;

/// A transcript that was run: the expected text and the actual one.
public record Scenario(String expected, String actual) {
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
