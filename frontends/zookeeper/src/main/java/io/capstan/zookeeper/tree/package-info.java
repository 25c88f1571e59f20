/// The shard programs that hold the tree and its sessions. They use no library.
@NullMarked
package io.capstan.zookeeper.tree;

import org.jspecify.annotations.NullMarked;
