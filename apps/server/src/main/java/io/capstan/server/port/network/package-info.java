/// The network port, over TCP with Netty: connections to peers and from clients, their limits and
/// their threads. Start with [io.capstan.server.port.network.NettyNetwork].
@NullMarked
package io.capstan.server.port.network;

import org.jspecify.annotations.NullMarked;
