package io.capstan.server.port.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NameLookupTest {
    private final CountDownLatch nameServerAnswers = new CountDownLatch(1);

    private InetAddress[] addressesOf(String host) throws UnknownHostException {
        switch (host) {
            case "slow" -> awaitNameServer();
            case "unknown" -> throw new UnknownHostException(host);
            default -> {}
        }
        return new InetAddress[] {
            InetAddress.ofLiteral("127.0.0.2"), InetAddress.ofLiteral("127.0.0.3")
        };
    }

    private void awaitNameServer() {
        try {
            nameServerAnswers.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static CompletableFuture<List<InetSocketAddress>> resolve(
            NameLookup names, InetSocketAddress address) {
        CompletableFuture<List<InetSocketAddress>> found = new CompletableFuture<>();
        names.resolve(address, found::complete);
        return found;
    }

    @Test
    void aSlowNameServerHoldsNeitherTheCallerNorOtherNames() throws Exception {
        try (NameLookup names = new NameLookup(this::addressesOf)) {
            var slow = resolve(names, InetSocketAddress.createUnresolved("slow", 7));
            var fast = resolve(names, InetSocketAddress.createUnresolved("fast", 7));

            assertThat(fast.get(20, TimeUnit.SECONDS))
                    .containsExactly(
                            new InetSocketAddress("127.0.0.2", 7),
                            new InetSocketAddress("127.0.0.3", 7));
            assertThat(slow).isNotDone();
            nameServerAnswers.countDown();
            assertThat(slow.get(20, TimeUnit.SECONDS)).hasSize(2);
        }
    }

    @Test
    void anUnknownNameStandsForNoPlaceAndAnAddressForItself() throws Exception {
        InetSocketAddress address = new InetSocketAddress("127.0.0.9", 7);
        try (NameLookup names = new NameLookup(this::addressesOf)) {
            var unknown = resolve(names, InetSocketAddress.createUnresolved("unknown", 7));
            assertThat(unknown.get(20, TimeUnit.SECONDS)).isEmpty();
            assertThat(resolve(names, address)).isCompletedWithValue(List.of(address));
        }
    }
}
