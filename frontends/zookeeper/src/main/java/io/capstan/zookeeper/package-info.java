/// The gateway for the clients of ZooKeeper. Start with [io.capstan.zookeeper.ZooKeeperGateway].
@NullMarked
package io.capstan.zookeeper;

import org.jspecify.annotations.NullMarked;
