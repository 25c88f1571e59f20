package io.capstan.checker.transaction;

import io.capstan.checker.history.OperationSpan;
import java.util.List;

/// A transaction as its client observed it. The results of its reads count only if it is OK.
public record Transaction(OperationSpan span, List<Step> steps) {
    public Transaction {
        steps = List.copyOf(steps);
    }
}
