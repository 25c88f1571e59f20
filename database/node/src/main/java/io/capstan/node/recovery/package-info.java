/// Rebuilds a cluster from the folders of its stopped survivors, after a majority is lost for good.
/// Start with [io.capstan.node.recovery.Recovery].
@NullMarked
package io.capstan.node.recovery;

import org.jspecify.annotations.NullMarked;
