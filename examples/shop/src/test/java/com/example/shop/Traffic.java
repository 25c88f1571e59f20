package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Steady requests to one server of the shop, which has five connections. Every other one tries to
/// pay for `wanted`, which needs a majority.
///
/// @param probe a load balancer sends no request while it fails
record Traffic(Shop shop, URI probe, CartItem wanted) {
    private static final int CONNECTIONS = 5;
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration POOL_TIMEOUT = Duration.ofSeconds(3);

    /// Throws if a request for a cart fails that has arrived after the `grace`.
    void requireCartsServed(Duration length, Duration grace)
            throws InterruptedException, ExecutionException {
        List<Future<?>> judged = new ArrayList<>();
        try (ExecutorService pool = Executors.newFixedThreadPool(CONNECTIONS)) {
            for (int round = 0; round < length.dividedBy(INTERVAL); round++) {
                var _ = pool.submit(() -> shop.pay(wanted));
                Instant arrival = Instant.now();
                Future<?> cart = pool.submit(() -> fillCart(arrival));
                if (round >= grace.dividedBy(INTERVAL)) judged.add(cart);
                Thread.sleep(INTERVAL);
            }
        }
        assertThat(judged).isNotEmpty();
        for (Future<?> cart : judged) cart.get();
    }

    private CartItem fillCart(Instant arrival) throws IOException {
        assertThat(Duration.between(arrival, Instant.now()))
                .as("the wait for a connection")
                .isLessThan(POOL_TIMEOUT);
        probe.toURL().openStream().close();
        CartItem item = shop.addToCart("visitor of " + arrival, wanted.product);
        assertThat(shop.cart(item.customer)).containsExactly(wanted.product);
        return item;
    }
}
