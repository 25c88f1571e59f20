package io.capstan.server;

import io.capstan.core.port.HostPort;
import io.capstan.server.port.PortFailure;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/// Addresses as people write them ([HostPort]), and as sockets take them.
public final class Addresses {
    private Addresses() {}

    /// Looks a name up; a [PortFailure] reports an unknown one.
    public static InetSocketAddress parse(String address) {
        HostPort at = split(address);
        try {
            return new InetSocketAddress(InetAddress.getByName(at.host()), at.port());
        } catch (UnknownHostException e) {
            throw new PortFailure(
                    "'" + address + "': no address is known for the name " + at.host(), e);
        }
    }

    /// As [#parse], but leaves a host name unresolved: it is looked up at each connection attempt,
    /// since a peer's address may change.
    public static InetSocketAddress peer(String address) {
        HostPort at = split(address);
        try {
            return new InetSocketAddress(InetAddress.ofLiteral(at.host()), at.port());
        } catch (IllegalArgumentException _) {
            return InetSocketAddress.createUnresolved(at.host(), at.port());
        }
    }

    private static HostPort split(String address) {
        try {
            return HostPort.parse(address);
        } catch (IllegalArgumentException e) {
            throw new PortFailure(String.valueOf(e.getMessage()), e);
        }
    }

    public static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /// For people.
    public static String print(InetSocketAddress at) {
        String host = at.isUnresolved() ? at.getHostString() : at.getAddress().getHostAddress();
        return at.isUnresolved()
                ? new HostPort(host, at.getPort()).toString()
                : HostPort.parse(host + ":" + at.getPort()).toString();
    }
}
