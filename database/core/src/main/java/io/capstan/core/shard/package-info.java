/// Shards and their members: key ranges, replicas, epochs, and the conversion of keys to routing
/// keys.
@NullMarked
package io.capstan.core.shard;

import org.jspecify.annotations.NullMarked;
