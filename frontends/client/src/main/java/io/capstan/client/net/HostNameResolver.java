package io.capstan.client.net;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/// Looks the names of hosts up beside the client's event loop. The system's resolver blocks, for
/// many seconds where a name server is silent, and no deadline would be kept meanwhile.
///
/// A look-up takes a thread while it lasts; a [NodeConnection] has one under way at most.
final class HostNameResolver extends AddressResolverGroup<InetSocketAddress> {
    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new InetNameResolver(executor) {
            @Override
            protected void doResolve(String host, Promise<InetAddress> found) {
                lookUp(executor, host, () -> InetAddress.getByName(host), found);
            }

            @Override
            protected void doResolveAll(String host, Promise<List<InetAddress>> found) {
                lookUp(executor, host, () -> List.of(InetAddress.getAllByName(host)), found);
            }
        }.asAddressResolver();
    }

    @FunctionalInterface
    private interface Lookup<T> {
        T run() throws UnknownHostException;
    }

    private static <T> void lookUp(
            EventExecutor executor, String host, Lookup<T> lookup, Promise<T> found) {
        boolean isNumeric = NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
        if (isNumeric) complete(lookup, found);
        else
            Thread.ofPlatform()
                    .daemon()
                    .name("capstan-client-lookup")
                    .start(() -> {
                        // Nobody waits for the address any more once the client is closed.
                        if (!executor.isShuttingDown()) complete(lookup, found);
                    });
    }

    private static <T> void complete(Lookup<T> lookup, Promise<T> found) {
        try {
            found.trySuccess(lookup.run());
        } catch (UnknownHostException e) {
            found.tryFailure(e);
        }
    }
}
