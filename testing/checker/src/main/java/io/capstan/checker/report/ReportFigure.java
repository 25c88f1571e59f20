package io.capstan.checker.report;

import io.capstan.checker.history.Value;

/// A number or list that a checker reports, with Jepsen's name for it if there is one.
///
/// @param name words joined by hyphens, such as `lost-count`
public record ReportFigure(String name, Value value) {
    public static ReportFigure of(String name, long number) {
        return new ReportFigure(name, Value.of(number));
    }

    /// Whether it is an empty list.
    public boolean isEmpty() {
        return value instanceof Value.VectorValue(var elements) && elements.isEmpty();
    }

    @Override
    public String toString() {
        return name + " " + value;
    }
}
