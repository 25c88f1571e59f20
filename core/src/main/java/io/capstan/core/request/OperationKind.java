package io.capstan.core.request;

import java.util.Locale;

/// The kind of a request, for metrics and traces. The set is small and fixed.
public enum OperationKind {
    /// Puts and deletes without conditions.
    WRITE,
    /// A conditional write (compare and set).
    CAS,
    GET,
    SCAN,
    DIGEST,
    /// An administrative operation on a shard or the cluster: tables, members, leaders.
    ADMINISTER,
    /// A read or lock request of a transaction.
    TRANSACTION_READ,
    /// The commit of a transaction, or a step of it.
    COMMIT;

    public static OperationKind of(Operation ask) {
        return switch (ask) {
            case Command.ConditionalWrite operation ->
                    operation.conditions().isEmpty() ? WRITE : CAS;
            case Command.EvaluatedWrite _, Command.Merge _ -> WRITE;
            case Query.Get _ -> GET;
            case TransactionQuery _ -> TRANSACTION_READ;
            case CommitRequest _, TransactionCommand _ -> COMMIT;
            case Query.Scan _ -> SCAN;
            case Query.Digest _ -> DIGEST;
            case AdminOperation _ -> ADMINISTER;
        };
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
