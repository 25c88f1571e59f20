/// The cluster versions of this node: what its program supports, what the cluster is at, what its
/// data folder requires.
@NullMarked
package io.capstan.node.version;

import org.jspecify.annotations.NullMarked;
