package io.capstan.cli.migrate;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.etcd.message.Auth;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.ProtoJson;
import io.capstan.etcd.message.Watch;
import io.capstan.etcd.migrate.Endpoint;
import io.capstan.etcd.migrate.MigrationFailure;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.json.MalformedJson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A server of etcd's API, through its JSON paths. After a failure it tries its next address.
final class JsonEndpoint implements Endpoint, AutoCloseable {
    /// Then the migration fails.
    private static final int MAX_ATTEMPTS = 12;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int UNAUTHENTICATED = 401;
    private static final List<Integer> PASSING = List.of(408, 429, 503, 504);

    private final HttpClient http;
    private final List<URI> addresses;
    private final Optional<Auth.Credentials> login;
    private int current;
    private String token = "";
    private @Nullable OpenWatch watch;

    JsonEndpoint(HttpClient.Builder http, List<URI> addresses, Optional<Auth.Credentials> login) {
        this.http =
                http.version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(Duration.ofSeconds(5))
                        .build();
        this.addresses = addresses;
        this.login = login;
    }

    @Override
    public <R extends Record> R call(String path, Record request, Class<R> response) {
        return read(
                response,
                parse(
                        post(
                                path,
                                request,
                                body -> {
                                    try (body) {
                                        return body.readAllBytes();
                                    }
                                })));
    }

    private interface BodyReader<T> {
        T read(InputStream body) throws IOException;
    }

    private <T> T post(String path, Record request, BodyReader<T> reader) {
        String problem = "";
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            try {
                if (attempt > 0) Thread.sleep(PAUSE);
                if (token.isEmpty() && login.isPresent() && !(request instanceof Auth.Credentials))
                    token =
                            call("auth/authenticate", login.get(), Auth.AuthenticateResponse.class)
                                    .token();
                HttpResponse<InputStream> answer =
                        http.send(
                                request(path, request), HttpResponse.BodyHandlers.ofInputStream());
                if (answer.statusCode() == 200) return reader.read(answer.body());
                problem = problemOf(answer);
                if (answer.statusCode() == UNAUTHENTICATED) token = "";
                else if (!PASSING.contains(answer.statusCode())) break;
            } catch (IOException e) {
                problem =
                        "no answer ("
                                + Objects.requireNonNullElse(e.getMessage(), "cannot connect")
                                + ")";
            } catch (InterruptedException e) {
                throw interrupted();
            }
            current = (current + 1) % addresses.size();
        }
        throw new MigrationFailure(addresses.get(current) + "/v3/" + path + ": " + problem);
    }

    private HttpRequest request(String path, Record message) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(addresses.get(current).resolve("/v3/" + path))
                        .timeout(TIMEOUT)
                        .POST(
                                HttpRequest.BodyPublishers.ofByteArray(
                                        JsonText.print(ProtoJson.write(message)).toArray()));
        return (token.isEmpty() ? request : request.header("Authorization", token)).build();
    }

    private static String problemOf(HttpResponse<InputStream> answer) throws IOException {
        try (InputStream body = answer.body()) {
            Json error = JsonText.parse(Bytes.wrap(body.readNBytes(1 << 16)));
            if (error instanceof Json.Obj object
                    && object.get("message") instanceof Json.Str(String message)) return message;
            return "status " + answer.statusCode();
        } catch (MalformedJson e) {
            return "status "
                    + answer.statusCode()
                    + "; is this the port for etcd's clients, with its JSON paths?";
        }
    }

    @Override
    public Optional<Watch.WatchResponse> nextChanges(long firstRevision, Duration wait) {
        try {
            while (true) {
                if (watch == null)
                    watch =
                            post(
                                    "watch",
                                    new Watch.WatchRequest(
                                            Watch.CreateRequest.of(Keys.ALL, firstRevision),
                                            null,
                                            null),
                                    OpenWatch::new);
                String line = watch.lines.poll(wait.toMillis(), TimeUnit.MILLISECONDS);
                if (line != null
                        && !line.isEmpty()
                        && parse(Bytes.utf8(line).toArray()) instanceof Json.Obj object
                        && object.get("result") instanceof Json.Obj result)
                    return Optional.of(read(Watch.WatchResponse.class, result));
                closeWatch(); // a silent one may be cut off
                if (line == null) return Optional.empty();
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private Json parse(byte[] text) {
        try {
            return JsonText.parse(Bytes.wrap(text));
        } catch (MalformedJson e) {
            throw unreadable(e);
        }
    }

    private <R extends Record> R read(Class<R> type, Json json) {
        try {
            return ProtoJson.read(type, json);
        } catch (MalformedDataException e) {
            throw unreadable(e);
        }
    }

    private MigrationFailure unreadable(RuntimeException cause) {
        return new MigrationFailure(
                "the answer of "
                        + addresses.get(current)
                        + " cannot be read: "
                        + cause.getMessage());
    }

    private static MigrationFailure interrupted() {
        Thread.currentThread().interrupt();
        return new MigrationFailure("interrupted");
    }

    private void closeWatch() {
        if (watch != null) watch.reader.interrupt();
        watch = null;
    }

    @Override
    public void close() {
        closeWatch();
        http.shutdownNow();
    }

    /// The whole lines of a watch, and then an empty one.
    private static final class OpenWatch {
        final BlockingQueue<String> lines = new ArrayBlockingQueue<>(16);
        final Thread reader;

        OpenWatch(InputStream body) {
            reader =
                    Thread.startVirtualThread(() -> {
                        try {
                            readLines(body);
                            lines.put("");
                        } catch (InterruptedException closed) {
                            Thread.currentThread().interrupt();
                        }
                    });
        }

        private void readLines(InputStream body) throws InterruptedException {
            try (BufferedReader in =
                    new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
                for (String line = in.readLine(); line != null; line = in.readLine())
                    lines.put(line);
            } catch (IOException broken) {
                // The caller opens another watch.
            }
        }
    }
}
