package io.capstan.recording.judge;

import io.capstan.checker.report.Anomaly;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The verdict on a run.
public sealed interface RunVerdict {
    /// All guarantees held, and operations that could have violated them succeeded.
    record Valid(String summary) implements RunVerdict {}

    /// A guarantee is violated: its name and the explanation, one sentence per line.
    /// `counterexample` is the counter-example, if there is one; transactions have `cycles`
    /// instead.
    record Violated(
            String guarantee,
            List<String> explanation,
            Optional<TimedCounterexample> counterexample,
            List<Anomaly.Cycle> cycles)
            implements RunVerdict {
        public Violated {
            explanation = List.copyOf(explanation);
            cycles = List.copyOf(cycles);
        }

        public Violated(
                String guarantee,
                List<String> explanation,
                Optional<TimedCounterexample> counterexample) {
            this(guarantee, explanation, counterexample, List.of());
        }
    }

    /// The verdict could not be determined, and why.
    record Unknown(String reason) implements RunVerdict {}

    /// The first violation, after which no verdict is computed; without one, the first unknown
    /// verdict; otherwise valid.
    static RunVerdict ofAll(Stream<RunVerdict> verdicts) {
        List<RunVerdict> seen = new ArrayList<>();
        for (Iterator<RunVerdict> rest = verdicts.iterator(); rest.hasNext(); ) {
            seen.add(rest.next());
            if (seen.getLast() instanceof Violated) return seen.getLast();
        }
        return seen.stream()
                .filter(Unknown.class::isInstance)
                .findFirst()
                .orElseGet(() ->
                        new Valid(
                                seen.stream()
                                        .map(RunVerdict::sentence)
                                        .collect(Collectors.joining("; "))));
    }

    /// The name of the verdict, as `capstan check` prints it.
    default String label() {
        return switch (this) {
            case Valid _ -> "valid";
            case Violated _ -> "violated";
            case Unknown _ -> "unknown";
        };
    }

    /// The verdict in one sentence.
    default String sentence() {
        return switch (this) {
            case Valid(String summary) -> summary;
            case Violated(String law, var story, var _, var _) ->
                    law + " is broken" + (story.isEmpty() ? "" : ": " + story.getFirst());
            case Unknown(String reason) -> reason;
        };
    }
}
