package io.capstan.checker.transaction;

import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The reads and writes of a history by key, and which transactions are known to have committed.
final class AccessIndex {
    /// Why a transaction makes the history impossible to check.
    record Problem(int transaction, String cause) {}

    private final List<Transaction> transactions;
    private final Step.Kind writeKind;
    private final Map<Value, KeyAccesses> keys = new LinkedHashMap<>();
    private final BitSet observed = new BitSet();
    private @Nullable Problem problem;

    /// @param writeKind `APPEND` if the keys hold lists, `WRITE` if they are registers
    AccessIndex(List<Transaction> transactions, Step.Kind writeKind) {
        this.transactions = transactions;
        this.writeKind = writeKind;
        for (int transaction = 0; transaction < transactions.size(); transaction++) {
            for (Step step : transactions.get(transaction).steps()) {
                KeyAccesses key = keys.computeIfAbsent(step.key(), KeyAccesses::new);
                if (!step.isRead()) addWrite(key, transaction, step);
                else if (span(transaction).isOk()) addRead(key, transaction, step);
            }
        }
    }

    private void addWrite(KeyAccesses key, int transaction, Step step) {
        if (step.kind() != writeKind) {
            refuse(
                    transaction,
                    step
                            + " belongs to the workload "
                            + (hasLists() ? "rw-register" : "list-append"));
        } else if (step.value().isNil()) {
            refuse(transaction, step + " writes the initial value; every write needs a new value");
        }
        List<KeyAccesses.Write> own =
                key.writesByTransaction.computeIfAbsent(transaction, _ -> new ArrayList<>(1));
        own.add(new KeyAccesses.Write(transaction, step, own.size()));
        KeyAccesses.Write earlier = key.writesByValue.get(step.value());
        key.hasRetriedValues |= earlier != null;
        // A client may try the values of a failed transaction again.
        if (earlier == null || span(earlier.transaction()).isFailed()) {
            key.writesByValue.put(step.value(), own.getLast());
        } else if (!span(transaction).isFailed()) {
            refuse(
                    transaction,
                    step
                            + " repeats an earlier write (events "
                            + span(earlier.transaction()).describe()
                            + "), so a read may have found either; every write to a key needs a new value");
        }
    }

    private void addRead(KeyAccesses key, int transaction, Step step) {
        List<Value> elements = step.value().isNil() ? List.of() : List.of(step.value());
        if (hasLists() && step.value() instanceof Value.VectorValue(var list)) {
            elements = list;
        } else if (hasLists() && !elements.isEmpty()) {
            refuse(
                    transaction,
                    step + " must return a list or nil; registers have the workload rw-register");
        }
        key.reads.add(
                new KeyAccesses.Read(
                        transaction, step, elements, key.writesOf(transaction).size()));
    }

    private void refuse(int transaction, String cause) {
        if (problem == null) problem = new Problem(transaction, cause);
    }

    Optional<Problem> problem() {
        return Optional.ofNullable(problem);
    }

    boolean hasLists() {
        return writeKind == Step.Kind.APPEND;
    }

    List<Transaction> transactions() {
        return transactions;
    }

    Collection<KeyAccesses> keys() {
        return keys.values();
    }

    OperationSpan span(int transaction) {
        return transactions.get(transaction).span();
    }

    /// Notes that a read found a write of the transaction.
    void markObserved(int transaction) {
        observed.set(transaction);
    }

    /// Where dirty reads are allowed, a read does not show that a write committed.
    void forgetObserved() {
        observed.clear();
    }

    /// Complete only after [ReadAnalysis] has seen all keys.
    boolean isCommitted(int transaction) {
        return span(transaction).isOk()
                || (observed.get(transaction) && !span(transaction).isFailed());
    }

    /// The last write to a key of each committed transaction.
    List<KeyAccesses.Write> committedWrites(KeyAccesses key) {
        return key.writesByTransaction.values().stream()
                .map(List::getLast)
                .filter(write -> isCommitted(write.transaction()))
                .toList();
    }
}
