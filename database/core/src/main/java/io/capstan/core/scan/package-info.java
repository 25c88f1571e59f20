/// Scans over several shards, for the router and for clients that check the rows of each shard.
@NullMarked
package io.capstan.core.scan;

import org.jspecify.annotations.NullMarked;
