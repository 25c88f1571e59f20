package io.capstan.verify.judge;

import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks that writes of several rows take effect wholly or not at all. Such a write is recorded
/// under a key of its own with the [#PREFIX], and stands for the rows of [#rowsOf]. A read of that
/// key has their value, or [#TORN].
public final class PairCheck {
    public static final String PREFIX = "pair-";
    public static final String TORN = "only one of the two rows";

    private PairCheck() {}

    public static List<String> rowsOf(String key) {
        return List.of("a-" + key, "z-" + key);
    }

    /// Whether the last read of a pair may have this value.
    public static boolean allows(ClientOperation write, Optional<String> found) {
        return switch (write.result()) {
            case OK -> found.equals(write.value());
            case REFUSED, MISMATCH -> found.isEmpty();
            case UNKNOWN, PENDING -> found.isEmpty() || found.equals(write.value());
        };
    }

    public static RunVerdict check(RunHistory history) {
        Map<String, Optional<String>> lastReads = new TreeMap<>();
        List<ClientOperation> writes = new ArrayList<>();
        for (RunHistory.Entry entry : history.ofKeys(PREFIX).entries()) {
            ClientOperation operation = entry.operation();
            if (!operation.isRead()) writes.add(operation);
            else if (operation.result() == ClientOperation.Result.OK)
                lastReads.put(operation.key(), operation.readValue());
        }
        for (ClientOperation write : writes) {
            Optional<String> found = lastReads.get(write.key());
            if (found != null && !allows(write, found))
                return new RunVerdict.Violated(
                        "atomicity",
                        List.of(
                                "after "
                                        + write
                                        + " of two rows, the table has "
                                        + found.orElse("neither")
                                        + "."),
                        Optional.empty());
        }
        return new RunVerdict.Valid(
                lastReads.size() + " writes of two rows took effect wholly or not at all");
    }
}
