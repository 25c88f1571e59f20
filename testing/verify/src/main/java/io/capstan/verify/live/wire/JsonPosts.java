package io.capstan.verify.live.wire;

import io.capstan.client.net.Address;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/// Posts JSON to one node over HTTP/1.1. The JDK's `HttpClient` never repeats a POST.
public final class JsonPosts implements AutoCloseable {
    public record Answer(int status, String body) {
        public boolean isOk() {
            return status == HttpURLConnection.HTTP_OK;
        }
    }

    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .executor(Runnable::run)
                    .build();
    private final Address node;
    private final Duration timeout;

    public JsonPosts(Address node, Duration timeout) {
        this.node = node;
        this.timeout = timeout;
    }

    /// `json` has `'` in place of `"`. `headers`: names and values in turn.
    public Answer post(String path, String json, String... headers) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + node + path))
                        .timeout(timeout)
                        .headers(headers)
                        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                        .build();
        try {
            HttpResponse<String> response =
                    http.send(request, HttpResponse.BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body());
        } catch (IOException e) {
            throw WireFailure.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WireFailure(true, "interrupted");
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
