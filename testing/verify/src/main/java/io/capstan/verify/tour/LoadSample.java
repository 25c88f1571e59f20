package io.capstan.verify.tour;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Measures the responses of a table at some nodes since the last report: their number and median
/// latency. Thread-safe.
final class LoadSample {
    private final List<Long> answers = new ArrayList<>();
    private int others;

    synchronized void add(ClientResult told) {
        if (told.isAnswer()) answers.add(told.tookNanos());
        else others++;
    }

    /// The measurement since the last report, such as `152 0.9 ms`; `no answers` if most requests
    /// failed.
    synchronized String summarizeAndReset() {
        String time = "";
        if (!answers.isEmpty()) {
            answers.sort(null);
            time = ClientResult.millis(answers.get(answers.size() / 2));
        }
        String words =
                String.format(
                        Locale.ROOT,
                        "%4d  %s",
                        answers.size(),
                        others > answers.size() || answers.isEmpty() ? "no answers" : time);
        answers.clear();
        others = 0;
        return words;
    }
}
