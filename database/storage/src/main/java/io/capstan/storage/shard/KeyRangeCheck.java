package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.version.VersionedRow;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Checks that the keys of a request belong to the shard according to the current descriptor.
/// Requests that were routed with an outdated shard map are refused.
final class KeyRangeCheck {
    private KeyRangeCheck() {}

    static Optional<NodeOutcome> refusal(ShardDescriptor shard, Command command) {
        return switch (command) {
            case Command.ConditionalWrite operation ->
                    first(shard, operation.conditions(), Condition::key)
                            .or(() -> first(shard, operation.mutations(), Mutation::key));
            case Command.EvaluatedWrite effects ->
                    first(
                            shard,
                            PackedPuts.outermost(effects.mutations(), shard.partitioning()),
                            Mutation::key);
            case Command.Program program -> outside(shard, program.call().keys().from());
            case Command.Merge merge -> first(shard, merge.rows(), VersionedRow::key);
            case TransactionCommand step ->
                    first(shard, step.rows().keyReads(), KeyRead::key)
                            .or(() -> first(shard, step.rows().writes(), Mutation::key))
                            .or(() -> refusalOfPages(shard, step.rows().pageReads()));
        };
    }

    static Optional<NodeOutcome> refusal(ShardDescriptor shard, List<Bytes> keys) {
        return first(shard, keys, Function.identity());
    }

    static Optional<NodeOutcome> refusal(ShardDescriptor shard, RowsToRead target) {
        return switch (target) {
            case RowsToRead.Keys keys -> firstOutside(shard, keys.keys());
            case RowsToRead.Page page ->
                    shard.range().contains(page.start())
                            ? Optional.empty()
                            : moved("the start of the page", shard);
            case RowsToRead.Part part ->
                    part.beginsIn(shard.range())
                            ? Optional.empty()
                            : moved("the start of the scan", shard);
            case RowsToRead.Recheck recheck ->
                    first(shard, recheck.keys(), KeyRead::key)
                            .or(() -> refusalOfPages(shard, recheck.pages()));
        };
    }

    /// A page that was checked only up to the shard's end would miss a new row beyond it.
    private static Optional<NodeOutcome> refusalOfPages(
            ShardDescriptor shard, List<PageRead> pages) {
        for (PageRead page : pages)
            if (!overlap(shard.range(), page.routingKeys()).equals(Optional.of(page.routingKeys())))
                return moved("part of the range " + page.routingKeys(), shard);
        return Optional.empty();
    }

    /// The routing keys that are in both ranges; empty if there are none.
    static Optional<KeyRange> overlap(KeyRange one, KeyRange other) {
        Bytes from = one.from().compareTo(other.from()) > 0 ? one.from() : other.from();
        if (!one.contains(from) || !other.contains(from)) return Optional.empty();
        boolean endsFirst = !one.until().isEmpty() && other.contains(one.until());
        return Optional.of(new KeyRange(from, endsFirst ? one.until() : other.until()));
    }

    static Optional<NodeOutcome> frozen(ShardDescriptor shard) {
        return Optional.of(
                new Refusal(
                        ErrorCode.SHARD_MOVED,
                        shard.shard()
                                + " is being merged into its neighbour; retry, and the request"
                                + " will be routed again"));
    }

    private static <T> Optional<NodeOutcome> first(
            ShardDescriptor shard, List<T> parts, Function<T, Bytes> key) {
        for (T part : parts) {
            Optional<NodeOutcome> refused = refusal(shard, key.apply(part));
            if (refused.isPresent()) return refused;
        }
        return Optional.empty();
    }

    private static Optional<NodeOutcome> refusal(ShardDescriptor shard, Bytes key) {
        if (key.isEmpty())
            return Optional.of(
                    new Refusal(ErrorCode.MALFORMED, "a key is empty; it needs at least one byte"));
        return outside(shard, key);
    }

    private static Optional<NodeOutcome> firstOutside(ShardDescriptor shard, List<Bytes> keys) {
        if (shard.range().equals(KeyRange.ALL)) return Optional.empty();
        for (Bytes key : keys) {
            Optional<NodeOutcome> refused = outside(shard, key);
            if (refused.isPresent()) return refused;
        }
        return Optional.empty();
    }

    static Optional<NodeOutcome> outside(ShardDescriptor shard, Bytes key) {
        boolean holdsAllKeys = shard.range().from().isEmpty() && shard.range().until().isEmpty();
        if (holdsAllKeys || shard.range().contains(shard.partitioning().routingKey(key)))
            return Optional.empty();
        return moved("key " + key, shard);
    }

    private static Optional<NodeOutcome> moved(String what, ShardDescriptor shard) {
        return Optional.of(
                new Refusal(
                        ErrorCode.SHARD_MOVED,
                        what
                                + " is not in "
                                + shard.shard()
                                + ", which holds "
                                + shard.range()
                                + " since epoch "
                                + shard.epoch()
                                + "; retry, and the request will be routed again"));
    }
}
