package io.capstan.checker.transaction;

import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The writes of one key, and its reads by transactions that are OK.
final class KeyAccesses {
    /// A write or an append.
    ///
    /// @param ordinal how many writes of the key come before it in its transaction
    record Write(int transaction, Step step, int ordinal) {
        String describe() {
            return FoundAnomalies.name(transaction) + " " + step.describe();
        }

        /// `T3's append of 7`.
        String name() {
            String noun = step.kind() == Step.Kind.APPEND ? "append" : "write";
            return FoundAnomalies.name(transaction)
                    + "'s "
                    + noun
                    + " of "
                    + step.value().abbreviated();
        }
    }

    /// A read.
    ///
    /// @param elements the list that it found; for a register its value, or nothing
    /// @param ownWrites how many writes of the key come before it in its transaction
    record Read(int transaction, Step step, List<Value> elements, int ownWrites) {
        /// Whether it shows only what other transactions wrote.
        boolean isExternal() {
            return ownWrites == 0;
        }

        boolean isMiss() {
            return step.kind() == Step.Kind.MISS;
        }

        String describe() {
            return FoundAnomalies.name(transaction) + " " + step.describe();
        }
    }

    final Value key;
    final Map<Value, Write> writesByValue = new LinkedHashMap<>();
    final Map<Integer, List<Write>> writesByTransaction = new LinkedHashMap<>();

    /// By transaction, and within one in the order of its steps.
    final List<Read> reads = new ArrayList<>();

    /// Whether a failed transaction wrote the same value as another. A dirty read may have found
    /// either.
    boolean hasRetriedValues;

    KeyAccesses(Value key) {
        this.key = key;
    }

    List<Write> writesOf(int transaction) {
        return writesByTransaction.getOrDefault(transaction, List.of());
    }

    /// Whether its transaction did not write the key again.
    boolean isFinal(Write write) {
        return write.ordinal == writesOf(write.transaction).size() - 1;
    }

    /// The write of the last element that a read found, if there is one.
    @Nullable Write source(Read read) {
        return read.elements.isEmpty() ? null : writesByValue.get(read.elements.getLast());
    }

    /// The dependency of a reader on the write that it found.
    Dependency readDependency(Write write, Read read) {
        return new Dependency(
                write.transaction,
                read.transaction,
                Dependency.Kind.WR,
                key,
                (_, _) -> read.describe() + " and so saw " + write.name());
    }

    /// The dependency of a later writer, or of a junction that leads to some, on a reader.
    Dependency antiDependency(Read read, int to) {
        return new Dependency(
                read.transaction,
                to,
                read.isMiss() ? Dependency.Kind.PREDICATE_RW : Dependency.Kind.RW,
                key,
                (_, writer) ->
                        read.describe() + " and so missed " + writesOf(writer).getLast().name());
    }
}
