package com.example.shop;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The payment service that the saga calls. It charges once for each idempotency key, however often
/// a request arrives.
final class Bank implements AutoCloseable {
    static final String CUSTOMER_WITHOUT_MONEY = "scrooge";

    private final HttpServer server;
    private final Map<String, String> customersByKey = new ConcurrentHashMap<>();

    Bank() {
        try {
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/charges/", this::charge);
        server.start();
    }

    private void charge(HttpExchange request) throws IOException {
        try (request) {
            String customer = request.getRequestURI().getPath().substring("/charges/".length());
            boolean pays = !customer.equals(CUSTOMER_WITHOUT_MONEY);
            if (pays)
                customersByKey.put(
                        request.getRequestHeaders().getFirst("Idempotency-Key"), customer);
            request.sendResponseHeaders(pays ? 204 : 402, -1);
        }
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    int charges(String customer) {
        return Collections.frequency(customersByKey.values(), customer);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
