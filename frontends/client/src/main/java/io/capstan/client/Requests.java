package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Condition;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.VersionedRow;
import java.util.List;
import java.util.Optional;

/// Creates the most common requests as values. Commands made here have no id yet; the session
/// assigns one when it first sends them.
public final class Requests {
    /// The tag of a command that has no number yet.
    public static final RequestTag UNNUMBERED =
            new RequestTag(new RequestId(new ClientId(0), 0), 0, HybridTime.ZERO);

    private Requests() {}

    public static Command put(Bytes key, Bytes value) {
        return operation(List.of(), List.of(new Mutation.Put(key, value)));
    }

    public static Command delete(Bytes key) {
        return operation(List.of(), List.of(new Mutation.Delete(key)));
    }

    /// Puts `value` in place of what was read with `context`, where a table keeps concurrent
    /// values.
    public static Command put(Bytes key, Bytes value, Bytes context) {
        return operation(List.of(), List.of(new Mutation.Put(key, value, context)));
    }

    /// Deletes what was read with `context`.
    public static Command delete(Bytes key, Bytes context) {
        return operation(List.of(), List.of(new Mutation.Delete(key, context)));
    }

    /// Puts `value` if the key's value is `expected` (empty: if it has none).
    public static Command compareAndSet(Bytes key, Optional<Bytes> expected, Bytes value) {
        Condition condition =
                expected.<Condition>map(e -> new Condition.ValueIs(key, e))
                        .orElseGet(() -> new Condition.Absent(key));
        return operation(List.of(condition), List.of(new Mutation.Put(key, value)));
    }

    public static Command operation(List<Condition> conditions, List<Mutation> mutations) {
        return new Command.ConditionalWrite(UNNUMBERED, conditions, mutations);
    }

    public static Query get(Bytes key) {
        return new Query.Get(List.of(key));
    }

    static Operation withTag(Operation ask, RequestTag tag) {
        return switch (ask) {
            case Command.ConditionalWrite operation ->
                    new Command.ConditionalWrite(
                            tag, operation.conditions(), operation.mutations());
            case Command.EvaluatedWrite effects ->
                    new Command.EvaluatedWrite(
                            expiringBy(effects.tag().expiry(), tag), effects.mutations());
            case Command.Program program -> new Command.Program(tag, program.call());
            case Command.Merge merge -> new Command.Merge(tag, merge.mutations(), merge.rows());
            case TransactionCommand.Abort abort ->
                    new TransactionCommand.Abort(tag, abort.attempt(), abort.reason());
            case Query unused -> ask;
            case AdminOperation unused -> ask;
            case CommitRequest unused -> ask;
            case TransactionCommand unused -> ask;
        };
    }

    /// The maker of a block may have given it an earlier expiry than its deadline does.
    private static RequestTag expiringBy(HybridTime latest, RequestTag tag) {
        if (latest.equals(HybridTime.ZERO) || latest.isAfter(tag.expiry())) return tag;
        return new RequestTag(
                tag.id(), tag.lowestAwaited(), tag.startTime(), tag.startTimeConfirmed(), latest);
    }

    /// The size of all keys and values in it, in bytes.
    static long sizeBytes(Operation ask) {
        return switch (ask) {
            case Command.ConditionalWrite operation ->
                    conditionBytes(operation.conditions()) + mutationBytes(operation.mutations());
            case Command.EvaluatedWrite effects -> mutationBytes(effects.mutations());
            case Command.Merge merge -> merge.rows().stream().mapToLong(VersionedRow::weight).sum();
            case Query.Get get -> keyBytes(get.keys());
            case Query.Scan scan ->
                    scan.from().length() + scan.until().length() + scan.after().length();
            case Query.Slice slice ->
                    slice.head().length() + slice.from().length() + slice.until().length();
            case Query.Digest digest -> digest.after().length();
            case Command.Program program -> program.call().bytes();
            case Query.Program program -> program.call().bytes();
            case FeedPoll unused -> 0;
            case CommitRequest commit -> commit.bytes();
            case AdminOperation unused -> 0;
            case TransactionQuery unused -> 0;
            case TransactionCommand unused -> 0;
        };
    }

    private static long keyBytes(List<Bytes> keys) {
        long bytes = 0;
        for (Bytes key : keys) bytes += key.length();
        return bytes;
    }

    private static long conditionBytes(List<Condition> conditions) {
        long bytes = 0;
        for (Condition condition : conditions)
            bytes +=
                    switch (condition) {
                        case Condition.ValueIs is -> is.key().length() + is.value().length();
                        case Condition.Exists exists -> exists.key().length();
                        case Condition.Absent absent -> absent.key().length();
                        case Condition.VersionIs is -> is.key().length();
                    };
        return bytes;
    }

    private static long mutationBytes(List<Mutation> mutations) {
        if (mutations instanceof PackedPuts packed) return packed.bytes();
        long bytes = 0;
        for (Mutation mutation : mutations)
            bytes +=
                    mutation.context().length()
                            + switch (mutation) {
                                case Mutation.Put put -> put.key().length() + put.value().length();
                                case Mutation.Delete delete -> delete.key().length();
                            };
        return bytes;
    }
}
