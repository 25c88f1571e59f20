package io.capstan.checker.io;

import io.capstan.checker.OperationChecker;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationHistory;
import io.capstan.checker.history.OperationHistoryBuilder;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.report.AnomalyReport;
import java.io.InputStream;
import java.util.Optional;

/// The result of reading and checking a file with an [OperationChecker]. Both are one step, because
/// only the checker of a workload knows which values are malformed.
public sealed interface OperationFileCheck {
    /// The history was checked.
    record Checked(OperationHistory history, AnomalyReport report) implements OperationFileCheck {}

    /// The input is not a valid history: what is wrong, where, and how to fix it.
    record Malformed(String diagnosis) implements OperationFileCheck {}

    /// The history exceeds the memory limit.
    record TooLarge(String reason) implements OperationFileCheck {}

    /// Reads and checks UTF-8 bytes; the format is detected unless it is given.
    ///
    /// @param limits their memory is for the history and the check together
    static OperationFileCheck of(
            InputStream bytes,
            Optional<HistoryFormat> format,
            OperationChecker checker,
            CheckLimits limits) {
        boolean hasSteps = checker.workload().hasSteps();
        OperationHistoryBuilder builder = new OperationHistoryBuilder(hasSteps);
        Optional<String> diagnosis =
                HistoryReader.readEvents(
                        bytes,
                        format,
                        new EventSink() {
                            @Override
                            public boolean take(HistoryEvent event)
                                    throws MalformedHistoryException {
                                builder.add(event);
                                return builder.bytes() <= limits.memoryBytes();
                            }

                            @Override
                            public boolean takesTransactions() {
                                return hasSteps;
                            }
                        });
        if (diagnosis.isPresent()) return new Malformed(diagnosis.get());
        long spare = limits.memoryBytes() - builder.bytes();
        if (spare < 0) return new TooLarge(HistoryReader.tooLarge(limits.memoryBytes()));
        try {
            OperationHistory history = builder.build();
            return new Checked(
                    history,
                    checker.check(
                            history,
                            new CheckLimits(limits.stepsPerKey(), spare, limits.cancellation())));
        } catch (MalformedHistoryException e) {
            return new Malformed(e.diagnosis());
        }
    }
}
