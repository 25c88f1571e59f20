package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.version.VersionedRow;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Checks that the keys of a request belong to the shard according to the current descriptor.
/// Requests that were routed with an outdated shard map are refused.
final class KeyRangeCheck {
    private KeyRangeCheck() {}

    static Optional<Outcome> refusal(ShardDescriptor shard, Command command) {
        return switch (command) {
            case Command.ConditionalWrite operation ->
                    first(shard, operation.conditions(), Condition::key)
                            .or(() -> first(shard, operation.mutations(), Mutation::key));
            case Command.EvaluatedWrite effects -> first(shard, effects.mutations(), Mutation::key);
            case Command.Merge merge -> first(shard, merge.rows(), VersionedRow::key);
            case TransactionCommand step ->
                    first(shard, step.rows().keyReads(), KeyRead::key)
                            .or(() -> first(shard, step.rows().writes(), Mutation::key));
        };
    }

    static Optional<Outcome> refusal(ShardDescriptor shard, List<Bytes> keys) {
        return first(shard, keys, Function.identity());
    }

    private static <T> Optional<Outcome> first(
            ShardDescriptor shard, List<T> parts, Function<T, Bytes> key) {
        for (T part : parts) {
            Optional<Outcome> refused = refusal(shard, key.apply(part));
            if (refused.isPresent()) return refused;
        }
        return Optional.empty();
    }

    private static Optional<Outcome> refusal(ShardDescriptor shard, Bytes key) {
        if (key.isEmpty())
            return Optional.of(
                    new Outcome.Refused(
                            ErrorCode.MALFORMED, "a key is empty; it needs at least one byte"));
        boolean holdsAllKeys = shard.range().from().isEmpty() && shard.range().until().isEmpty();
        if (holdsAllKeys || shard.range().contains(shard.partitioning().routingKey(key)))
            return Optional.empty();
        return Optional.of(
                new Outcome.Refused(
                        ErrorCode.SHARD_MOVED,
                        "key "
                                + key
                                + " is not in "
                                + shard.shard()
                                + ", which holds "
                                + shard.range()
                                + " since epoch "
                                + shard.epoch()
                                + "; retry, and the request will be routed again"));
    }
}
