package io.capstan.checker.history;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The workloads whose history is an [OperationHistory]; those of registers and sets are
/// [HistoryWorkload]s.
public enum OperationWorkload {
    LIST_APPEND,
    RW_REGISTER,
    LONG_FORK,
    BANK,
    COUNTER,
    QUEUE,
    MUTEX;

    /// The name on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Whether the value of each operation is a list of steps, so that its function does not
    /// matter.
    public boolean hasSteps() {
        return this == LIST_APPEND || this == RW_REGISTER || this == LONG_FORK;
    }

    public static Optional<OperationWorkload> named(String label) {
        return Arrays.stream(values())
                .filter(workload -> workload.label().equals(label))
                .findFirst();
    }

    /// All names with commas between them, for messages.
    public static String labels() {
        return Arrays.stream(values())
                .map(OperationWorkload::label)
                .collect(Collectors.joining(", "));
    }
}
