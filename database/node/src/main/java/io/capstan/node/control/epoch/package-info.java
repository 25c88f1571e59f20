/// Lets the system group decide who leads a shard, for protocols that hold no elections of their
/// own. Each such shard has one row in the system table. Its replicas change the row by
/// compare-and-set and are told of every change; only they know what it means.
@NullMarked
package io.capstan.node.control.epoch;

import org.jspecify.annotations.NullMarked;
