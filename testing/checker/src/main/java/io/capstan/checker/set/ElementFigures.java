package io.capstan.checker.set;

import io.capstan.checker.history.History;
import io.capstan.checker.history.Value;
import io.capstan.checker.report.ReportFigure;
import java.util.List;

/// Report figures for a list of elements.
final class ElementFigures {
    /// Maximum number of elements listed; the count includes all.
    private static final int MAX_NAMED = 100;

    private ElementFigures() {}

    /// Two figures: `NAME-count` is the number of elements, `NAME` lists the first of them.
    static List<ReportFigure> of(History history, String name, List<Integer> elements) {
        List<Value> named = elements.stream().limit(MAX_NAMED).map(history::value).toList();
        return List.of(
                ReportFigure.of(name + "-count", elements.size()),
                new ReportFigure(name, new Value.VectorValue(named)));
    }
}
