/// Copies the tree of a running ZooKeeper, as a client of both.
@NullMarked
package io.capstan.zookeeper.migrate;

import org.jspecify.annotations.NullMarked;
