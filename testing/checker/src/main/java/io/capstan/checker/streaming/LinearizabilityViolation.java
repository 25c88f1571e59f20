package io.capstan.checker.streaming;

import io.capstan.checker.history.Value;
import java.util.List;

/// A linearizability violation: the first completion that no order of the operations explains.
///
/// @param event number of the completing event, counted from 0 over all keys
/// @param key the key whose history is not linearizable
/// @param process the process whose operation completed
/// @param operation the operation, such as `read 3`
/// @param possibleValues the values that the key could hold at that point
/// @param recentEvents the latest events of the key, oldest first
public record LinearizabilityViolation(
        long event,
        Value key,
        long process,
        String operation,
        List<Value> possibleValues,
        List<String> recentEvents) {
    public LinearizabilityViolation {
        possibleValues = List.copyOf(possibleValues);
        recentEvents = List.copyOf(recentEvents);
    }

    @Override
    public String toString() {
        return "key "
                + key
                + ": no order of its operations explains process "
                + process
                + "'s "
                + operation
                + ", completed at event "
                + event
                + "; the key could only hold "
                + possibleValues;
    }
}
