/// The watches of a node's connections. They are not stored: a client sets them again when it
/// reconnects.
@NullMarked
package io.capstan.zookeeper.watch;

import org.jspecify.annotations.NullMarked;
