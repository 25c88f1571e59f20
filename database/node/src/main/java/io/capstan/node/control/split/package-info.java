/// The jobs that split and merge shards. They write a [io.capstan.node.catalog.BoundsIntent] and
/// ask the shards' leaders for the steps; the nodes that see the change happen publish it.
@NullMarked
package io.capstan.node.control.split;

import org.jspecify.annotations.NullMarked;
