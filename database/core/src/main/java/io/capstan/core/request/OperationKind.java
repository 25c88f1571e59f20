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
    /// A long poll of a feed. Its duration is mostly a wait for changes.
    FEED,
    /// An administrative operation on a shard or the cluster: tables, members, leaders.
    ADMINISTER,
    /// A read or lock request of a transaction.
    TRANSACTION_READ,
    /// The commit of a transaction, or a step of it.
    COMMIT;

    public static OperationKind of(NodeOperation ask) {
        return switch (ask) {
            case Command.ConditionalWrite operation ->
                    operation.conditions().isEmpty() ? WRITE : CAS;
            case Command.EvaluatedWrite unused -> WRITE;
            case Command.Merge unused -> WRITE;
            case Command.Program unused -> CAS;
            case Query.Get unused -> GET;
            case Query.Program program -> program.isLongPoll() ? FEED : GET;
            case TransactionQuery unused -> TRANSACTION_READ;
            case CommitRequest unused -> COMMIT;
            case TransactionCommand unused -> COMMIT;
            case Query.Scan unused -> SCAN;
            case Query.Slice unused -> SCAN;
            case Query.Digest unused -> DIGEST;
            case FeedPoll unused -> FEED;
            case AdminOperation unused -> ADMINISTER;
            case ServiceCall unused -> ADMINISTER;
        };
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
