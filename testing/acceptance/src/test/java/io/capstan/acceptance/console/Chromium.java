package io.capstan.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.console.http.Json;
import io.capstan.json.JsonFields;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A headless Chromium with one tab, and a connection to it by the DevTools protocol.
final class Chromium implements WebSocket.Listener, AutoCloseable {
    private static final List<String> FLAGS =
            List.of(
                    "--headless",
                    "--disable-gpu",
                    "--disable-quic",
                    "--disable-dev-shm-usage",
                    "--no-first-run",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync",
                    "--disable-extensions",
                    "--no-proxy-server",
                    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                    "--hide-scrollbars",
                    "--remote-debugging-port=0");

    private final Process process;
    private final HttpClient http = HttpClient.newHttpClient();
    private final WebSocket socket;
    private final Map<Long, CompletableFuture<Map<String, Object>>> calls =
            new ConcurrentHashMap<>();
    private final List<Map<String, Object>> events = new CopyOnWriteArrayList<>();
    private final StringBuilder incoming = new StringBuilder();
    private String session = "";
    private long lastId;

    static Optional<Path> program() {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(folder -> Path.of(folder, "chromium"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    Chromium(Path profile) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(program().orElseThrow().toString(), "--user-data-dir=" + profile));
        command.addAll(FLAGS);
        // Chromium refuses to start as root with its sandbox.
        if ("root".equals(System.getProperty("user.name"))) command.add("--no-sandbox");
        command.add("about:blank");
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(profile.resolve("log").toFile())
                        .start();
        try {
            Path portFile = profile.resolve("DevToolsActivePort");
            ConsoleCluster.await("Chromium's port", () -> portFile.toFile().length() > 0);
            URI address =
                    URI.create("ws://127.0.0.1:" + String.join("", Files.readAllLines(portFile)));
            socket = http.newWebSocketBuilder().buildAsync(address, this).join();
            String tab =
                    field(
                            call("Target.createTarget", Map.of("url", "about:blank")),
                            "result",
                            "targetId");
            session =
                    field(
                            call("Target.attachToTarget", Map.of("targetId", tab, "flatten", true)),
                            "result",
                            "sessionId");
        } catch (Throwable failure) {
            process.destroy();
            throw failure;
        }
    }

    Map<String, Object> call(String method, Map<String, ?> parameters) {
        CompletableFuture<Map<String, Object>> answer = new CompletableFuture<>();
        calls.put(++lastId, answer);
        Map<String, Object> message =
                new TreeMap<>(Map.of("id", lastId, "method", method, "params", parameters));
        if (!session.isEmpty()) message.put("sessionId", session);
        socket.sendText(Json.print(message), true).join();
        assertThat(answer.orTimeout(1, TimeUnit.MINUTES).join())
                .as(method)
                .doesNotContainKey("error");
        return answer.join();
    }

    /// One field of each event of this kind so far.
    List<String> events(String method, String... path) {
        return events.stream()
                .filter(event -> method.equals(event.get("method")))
                .map(event -> field(event.get("params"), path))
                .toList();
    }

    /// A nested field as text; empty if there is none.
    static String field(@Nullable Object message, String... path) {
        Object found = message;
        for (String name : path)
            found = found instanceof Map<?, ?> fields ? fields.get(name) : null;
        return found == null ? "" : found.toString();
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
        incoming.append(part);
        if (last) {
            Map<String, Object> message = JsonFields.fields(incoming.toString());
            incoming.setLength(0);
            CompletableFuture<Map<String, Object>> call =
                    calls.remove(JsonFields.number(message, "id"));
            if (call == null) events.add(message);
            else call.complete(message);
        }
        from.request(1);
        return null;
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        // Only a Chromium that ends by itself removes its temporary files.
        var _ =
                socket.sendText(
                        Json.print(Map.of("id", ++lastId, "method", "Browser.close")), true);
        process.onExit().completeOnTimeout(process, 5, TimeUnit.SECONDS).join().destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        http.shutdownNow();
    }
}
