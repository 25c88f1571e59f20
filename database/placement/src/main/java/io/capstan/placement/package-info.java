/// Decides how tables are split into shards and which nodes hold each shard.
@NullMarked
package io.capstan.placement;

import org.jspecify.annotations.NullMarked;
