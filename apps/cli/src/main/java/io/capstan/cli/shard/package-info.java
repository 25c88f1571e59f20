/// `capstan shard`: shows where shards are placed, and compares their replicas.
@NullMarked
package io.capstan.cli.shard;

import org.jspecify.annotations.NullMarked;
