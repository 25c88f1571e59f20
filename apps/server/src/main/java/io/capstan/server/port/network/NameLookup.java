package io.capstan.server.port.network;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Looks host names up on threads of its own: a name server that does not answer holds its caller
/// for many seconds, and must never hold an event loop.
///
/// If [#MAX_WAITING] lookups wait, further names count as unknown until the next connection
/// attempt.
public final class NameLookup implements AutoCloseable {
    /// Names looked up at a time: one that is slow must not hold the others.
    private static final int THREADS = 8;

    private static final int MAX_WAITING = 1_024;

    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    10,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(MAX_WAITING),
                    Thread.ofPlatform().daemon().name("capstan-names-", 0).factory());

    private final HostNames names;

    /// Where names are known; it may take long to answer.
    interface HostNames {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    NameLookup() {
        this(InetAddress::getAllByName);
    }

    NameLookup(HostNames names) {
        this.names = names;
        threads.allowCoreThreadTimeOut(true);
    }

    /// Passes all IP addresses of the name to `found`, on any thread; none if the name is unknown.
    /// An IP address is passed on at once.
    void resolve(InetSocketAddress address, Consumer<List<InetSocketAddress>> found) {
        if (!address.isUnresolved()) {
            found.accept(List.of(address));
            return;
        }
        try {
            threads.execute(() -> found.accept(lookUp(address, names)));
        } catch (RejectedExecutionException e) {
            found.accept(List.of());
        }
    }

    /// The same, for a caller that may wait.
    public static List<InetSocketAddress> lookUp(InetSocketAddress address) {
        return address.isUnresolved()
                ? lookUp(address, InetAddress::getAllByName)
                : List.of(address);
    }

    private static List<InetSocketAddress> lookUp(InetSocketAddress address, HostNames names) {
        List<InetSocketAddress> all = new ArrayList<>();
        try {
            for (InetAddress each : names.addressesOf(address.getHostString()))
                all.add(new InetSocketAddress(each, address.getPort()));
        } catch (UnknownHostException e) {
            return List.of();
        }
        return all;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
