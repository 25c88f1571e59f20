/// The protocols by which the replicas of one shard agree: a package for each, which imports no
/// other protocol.
@NullMarked
package io.capstan.replication;

import org.jspecify.annotations.NullMarked;
