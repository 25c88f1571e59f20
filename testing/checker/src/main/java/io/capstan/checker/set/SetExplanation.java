package io.capstan.checker.set;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.linearizability.Counterexample;
import io.capstan.checker.report.CounterexampleBuilder;
import java.util.List;

/// Explains a violation of a set: a lost, stale, duplicated or unexpected element.
final class SetExplanation {
    private final History history;
    private final OperationFormatter formatter;

    SetExplanation(History history) {
        this.history = history;
        this.formatter = new OperationFormatter(history);
    }

    Counterexample lost(ElementHistory element, int count) {
        String others = count == 1 ? "" : " " + (count - 1) + " more are lost.";
        boolean seen = element.present != ElementHistory.NEVER;
        String known =
                seen
                        ? formatter.process(element.present)
                                + " still found it ("
                                + formatter.events(element.present)
                                + ")"
                        : "it was acknowledged";
        String story =
                formatter.describeWithEvents(element.add)
                        + " and "
                        + known
                        + ", but "
                        + without(element.absent)
                        + ", and neither does any later read: the element is lost."
                        + others;
        return CounterexampleBuilder.of(
                history,
                List.of(story),
                seen
                        ? List.of(element.add, element.present, element.absent)
                        : List.of(element.add, element.absent));
    }

    private String without(int read) {
        return formatter.process(read)
                + "'s read ("
                + formatter.events(read)
                + ") does not contain it";
    }

    Counterexample stale(ElementHistory element) {
        String story =
                formatter.describeWithEvents(element.add)
                        + " and this was known by event "
                        + element.known
                        + ", but "
                        + without(element.absent)
                        + ": a stale read.";
        return CounterexampleBuilder.of(
                history, List.of(story), List.of(element.add, element.absent, element.present));
    }

    Counterexample duplicated(SetReadAnalysis.ReadAnomaly odd) {
        return anomaly(odd, " more than once");
    }

    Counterexample unexpected(SetReadAnalysis.ReadAnomaly odd) {
        return anomaly(odd, ", which no process had tried to add");
    }

    private Counterexample anomaly(SetReadAnalysis.ReadAnomaly odd, String how) {
        String story =
                formatter.process(odd.read())
                        + "'s read ("
                        + formatter.events(odd.read())
                        + ") contains "
                        + history.value(odd.element())
                        + how
                        + ".";
        return CounterexampleBuilder.of(history, List.of(story), List.of(odd.read()));
    }
}
