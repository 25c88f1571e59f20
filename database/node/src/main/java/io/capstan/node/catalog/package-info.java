/// The node's copy of the catalog (tables, shards, nodes), and the actors that keep the catalog and
/// the local replicas in step.
@NullMarked
package io.capstan.node.catalog;

import org.jspecify.annotations.NullMarked;
