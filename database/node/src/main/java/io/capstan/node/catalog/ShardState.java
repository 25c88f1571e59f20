package io.capstan.node.catalog;

import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;

/// What a shard id stands for, as far as a [Catalog] knows. Ids are never used again.
public sealed interface ShardState {
    /// The catalog is too old to tell.
    record Unknown() implements ShardState {}

    /// The id of the right half of a split that is not published yet. Its replicas may exist.
    record Reserved(ShardId parent) implements ShardState {}

    record Live(ShardDescriptor descriptor) implements ShardState {}

    /// `into` has taken over the rows and the outcomes of transactions. It may have been merged
    /// itself since.
    record Merged(ShardId into) implements ShardState {}

    /// The table was dropped, or the split that reserved the id did not happen.
    record Dropped() implements ShardState {}
}
