package io.capstan.checker.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A history of operations with any functions and values, by invocation. Histories of registers
/// have the more compact [History].
///
/// @param skippedEvents events of processes that are not clients
public record OperationHistory(List<RecordedOperation> operations, int skippedEvents) {
    public OperationHistory {
        operations = List.copyOf(operations);
    }

    /// The operations of each independent key; keys in order of their first appearance.
    public Map<Value, List<RecordedOperation>> byKey() {
        Map<Value, List<RecordedOperation>> groups = new LinkedHashMap<>();
        for (RecordedOperation operation : operations) {
            groups.computeIfAbsent(operation.key(), _ -> new ArrayList<>()).add(operation);
        }
        return groups;
    }
}
