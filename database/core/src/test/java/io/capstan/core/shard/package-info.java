/// Tests of shards, their members and partitioning.
@NullMarked
package io.capstan.core.shard;

import org.jspecify.annotations.NullMarked;
