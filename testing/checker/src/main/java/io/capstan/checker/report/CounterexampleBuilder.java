package io.capstan.checker.report;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.linearizability.Counterexample;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/// Builds a counter-example from the explanation and the operations that prove it.
public final class CounterexampleBuilder {
    /// Maximum number of operations listed; of more, the latest.
    private static final int MAX_LISTED = 40;

    private CounterexampleBuilder() {}

    /// Builds the counter-example.
    ///
    /// @param story the explanation, beginning with the conclusion
    /// @param rows the operations that prove it, in any order; duplicates are removed
    public static Counterexample of(History history, List<String> story, Collection<Integer> rows) {
        int[] sorted = rows.stream().mapToInt(row -> row).sorted().distinct().toArray();
        List<String> sentences = new ArrayList<>(story);
        sentences.add(
                sorted.length == 1
                        ? "This operation alone proves it (numbers are events):"
                        : "These "
                                + sorted.length
                                + " operations alone prove it (numbers are events):");
        int skipped = Math.max(0, sorted.length - MAX_LISTED);
        if (skipped > 0) {
            sentences.add("  ... " + skipped + " earlier operations ...");
        }
        OperationFormatter formatter = new OperationFormatter(history);
        Arrays.stream(sorted)
                .skip(skipped)
                .forEach(row -> sentences.add("  " + formatter.lineWithKey(row)));
        return new Counterexample(
                history.key(history.keyOf(sorted[sorted.length - 1])),
                Arrays.stream(sorted).mapToObj(history::operation).toList(),
                sentences);
    }
}
