/// The node's copy of the catalog (tables, shards, nodes): how it is stored, fetched from the
/// system group, and told what only this node knows. `node.control` decides on changes to the
/// cluster.
@NullMarked
package io.capstan.node.catalog;

import org.jspecify.annotations.NullMarked;
