package io.capstan.junit;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The console's route for faults. The JSON is so simple that this module brings no library for it
/// into an application.
final class FaultEndpoint implements AutoCloseable {
    /// Longer than a node waits for a change to take effect.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// The longest that the nodes allow. The demo ends with this JVM in any case.
    private static final Duration FAULT_DURATION = Duration.ofHours(1);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();
    private final DemoProcess demo;

    FaultEndpoint(DemoProcess demo) {
        this.demo = demo;
    }

    List<TestNode> nodes() {
        String answer = post("{\"action\":\"status\"}");
        return Stream.of(answer.split("(?=\"name\")", -1)).skip(1).map(TestNode::new).toList();
    }

    void change(String action, List<TestNode> targets, List<TestNode> from, Duration delay) {
        post(
                "{\"action\":\"%s\",\"targets\":%s,\"from\":%s,\"delayMillis\":%s,\"healAfterMillis\":%s}"
                        .formatted(
                                action,
                                names(targets),
                                names(from),
                                delay.toMillis(),
                                FAULT_DURATION.toMillis()));
    }

    private static List<String> names(List<TestNode> nodes) {
        return nodes.stream().map(node -> '"' + node.name() + '"').toList();
    }

    /// The first text with this name.
    static String field(String json, String name) {
        Matcher value =
                Pattern.compile('"' + name + "\": ?\"((?:[^\"\\\\]|\\\\.)*+)\"").matcher(json);
        if (!value.find())
            throw new IllegalStateException("the demo's answer has no " + name + ": " + json);
        return value.group(1);
    }

    private String post(String body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(demo.console() + "/api/fault"))
                        .header("Capstan-Console", "1")
                        .timeout(TIMEOUT)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try {
            HttpResponse<String> response = send(request);
            return switch (response.statusCode()) {
                case HttpURLConnection.HTTP_OK -> response.body();
                case HttpURLConnection.HTTP_BAD_REQUEST ->
                        throw new IllegalArgumentException(field(response.body(), "message"));
                default -> throw demo.failure(field(response.body(), "message"));
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while changing faults", e);
        }
    }

    /// A node that restarts closes its admin port for a moment, and then has no console for
    /// another.
    private HttpResponse<String> send(HttpRequest request) throws InterruptedException {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (demo.isAlive() && System.nanoTime() - endNanos < 0) {
            try {
                HttpResponse<String> response =
                        http.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() != HttpURLConnection.HTTP_NOT_FOUND) return response;
            } catch (IOException restarting) {
                // The request names states, so it can be repeated.
            }
            Thread.sleep(RETRY_INTERVAL);
        }
        throw demo.failure(demo.isAlive() ? "the demo does not answer" : "the demo has ended");
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
