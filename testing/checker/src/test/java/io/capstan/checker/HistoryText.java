package io.capstan.checker;

import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.io.OperationFileCheck;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.report.AnomalyReport;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// Writes short histories in EDN and checks them as files.
public final class HistoryText {
    private HistoryText() {}

    public static String event(int process, String type, String function, Object value) {
        return "{:process "
                + process
                + " :type :"
                + type
                + " :f :"
                + function
                + " :value "
                + value
                + "}\n";
    }

    /// An invocation and its completion, both with the value.
    public static String operation(int process, String outcome, String function, Object value) {
        return event(process, "invoke", function, value) + event(process, outcome, function, value);
    }

    public static InputStream bytes(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    public static OperationFileCheck read(OperationWorkload workload, String text) {
        return OperationFileCheck.of(
                bytes(text),
                Optional.empty(),
                OperationChecker.standard(workload),
                CheckLimits.standard());
    }

    public static AnomalyReport check(OperationWorkload workload, String text) {
        return checked(workload, text).report();
    }

    public static List<RecordedOperation> operations(OperationWorkload workload, String text) {
        return checked(workload, text).history().operations();
    }

    private static OperationFileCheck.Checked checked(OperationWorkload workload, String text) {
        OperationFileCheck result = read(workload, text);
        if (result instanceof OperationFileCheck.Checked checked) return checked;
        throw new AssertionError(result);
    }
}
