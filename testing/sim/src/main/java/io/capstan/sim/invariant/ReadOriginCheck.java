package io.capstan.sim.invariant;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Guarantees;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Checks that every value that a read finds was written to that key, and never by a write that was
/// refused: a refusal guarantees that the write has no effect and will have none.
///
/// This holds for every level and protocol, with two exceptions, where a read may show a change
/// that is not chosen in the end: below linearizable on a table with lossy failovers, and on a
/// table with registers at a level that may go backwards. Every value is written only once.
public final class ReadOriginCheck implements OperationObserver {
    private final ViolationCollector violations;
    private final Map<String, ClientOperation> writes = new LinkedHashMap<>();

    /// For the tables that may lose an attempt of a write: the weakest level that never shows one.
    private final Map<String, Consistency> safeLevels = new TreeMap<>();

    /// The first read that found each value.
    private final Map<String, ClientOperation> firstReaders = new LinkedHashMap<>();

    public ReadOriginCheck(ViolationCollector violations) {
        this.violations = violations;
    }

    @Override
    public void tableAdded(String table, Guarantees guarantees) {
        if (guarantees.policy().has(Trait.LOSSY_FAILOVER))
            safeLevels.put(table, Consistency.LINEARIZABLE);
        else if (guarantees.policy().quorum().filter(QuorumPolicy::conditional).isPresent())
            safeLevels.put(table, Consistency.MONOTONIC_READS);
    }

    @Override
    public void invoked(ClientOperation operation) {
        operation.value().ifPresent(word -> writes.put(word, operation));
    }

    @Override
    public void completed(ClientOperation operation) {
        if (isWithoutEffect(operation)) operation.value().ifPresent(this::writeRefused);
        else if (operation.isRead())
            operation.readValues().forEach(word -> valueRead(operation, word));
    }

    private static boolean isWithoutEffect(ClientOperation operation) {
        return switch (operation.result()) {
            case REFUSED, MISMATCH -> true;
            case OK, UNKNOWN, PENDING -> false;
        };
    }

    private void writeRefused(String word) {
        ClientOperation reader = firstReaders.get(word);
        if (reader != null) reportReadOfRefusedWrite(reader, word);
    }

    private void valueRead(ClientOperation read, String word) {
        ClientOperation write = writes.get(word);
        if (write == null || !write.tableAndKey().equals(read.tableAndKey())) {
            violations.report(
                    ViolationCollector.LEVELS,
                    read + "\nNo client has written " + word + " to this key.");
            return;
        }
        if (!read.level().isAtLeast(safeLevels.getOrDefault(read.table(), Consistency.EVENTUAL)))
            return;
        firstReaders.putIfAbsent(word, read);
        if (isWithoutEffect(write)) reportReadOfRefusedWrite(read, word);
    }

    private void reportReadOfRefusedWrite(ClientOperation read, String word) {
        violations.report(
                ViolationCollector.LEVELS,
                read
                        + "\nIt found the value of a refused write, which must have no effect:\n"
                        + writes.get(word));
    }
}
