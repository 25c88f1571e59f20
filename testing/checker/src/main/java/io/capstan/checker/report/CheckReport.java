package io.capstan.checker.report;

import io.capstan.checker.linearizability.Verdict;
import java.util.List;

/// The result of a check: the verdict, what was checked, and figures.
///
/// @param guarantee what a valid history satisfies, such as `linearizable`
/// @param violation what a violated history does, as a phrase after "the key", such as `is not
///   linearizable`
/// @param figures numbers and lists, whatever the verdict
public record CheckReport(
        Verdict verdict, String guarantee, String violation, List<ReportFigure> figures) {
    public CheckReport {
        figures = List.copyOf(figures);
    }

    /// A verdict about linearizability.
    public static CheckReport ofLinearizability(Verdict verdict) {
        return new CheckReport(verdict, "linearizable", "is not linearizable", List.of());
    }
}
