package io.capstan.checker.linearizability;

import io.capstan.checker.history.HistoryOperation;
import io.capstan.checker.history.Value;
import java.util.List;

/// A proof that a history violates its guarantee: a part of it, as small as could be found, that no
/// order explains.
///
/// The part proves the violation of the whole history, because an operation is left out only if its
/// absence cannot make a valid history invalid. For keys with appends it has only the last
/// operations of each failed order.
///
/// @param key the key whose operations they are; nil for workloads without keys
/// @param operations the operations of the part, by invocation
/// @param sentences the explanation, one line each
public record Counterexample(Value key, List<HistoryOperation> operations, List<String> sentences) {
    public Counterexample {
        operations = List.copyOf(operations);
        sentences = List.copyOf(sentences);
    }
}
