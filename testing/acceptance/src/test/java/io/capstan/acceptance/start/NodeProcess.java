package io.capstan.acceptance.start;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// One `capstan start` or `capstan demo` in a separate process, stopped at the latest by [#close].
public final class NodeProcess implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Process process;
    private final Path errors;
    private final CompletableFuture<String> firstLine;

    private NodeProcess(Process process, Path errors, String awaited) {
        this.process = process;
        this.errors = errors;
        firstLine =
                CompletableFuture.supplyAsync(
                        () -> readLine(process, awaited), Thread::startVirtualThread);
    }

    public static NodeProcess start(Path folder, String name, String... options)
            throws IOException {
        List<String> words = new ArrayList<>(List.of("start", "--name", name));
        words.addAll(List.of(options));
        return run(folder, name, "", words);
    }

    /// Runs these words of `capstan` with `folder` as the working folder.
    public static NodeProcess in(Path folder, List<String> words) throws IOException {
        return new NodeProcess(
                builder(words, folder.resolve("err")).directory(folder.toFile()).start(),
                folder.resolve("err"),
                "ready");
    }

    /// The expected first line says that the demo is ready.
    static NodeProcess demo(Path folder, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of("demo", "--port", "0"));
        words.addAll(List.of(options));
        return run(folder, "demo", "ready", words);
    }

    private static NodeProcess run(Path folder, String name, String awaited, List<String> words)
            throws IOException {
        Path errors = folder.resolve(name + ".err");
        return new NodeProcess(builder(words, errors).start(), errors, awaited);
    }

    /// The words that run `capstan` from this class path.
    static List<String> launcher() {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Dcapstan.shortLived=true",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                "io.capstan.cli.Capstan");
    }

    private static ProcessBuilder builder(List<String> words, Path errors) {
        List<String> command = new ArrayList<>(launcher());
        command.addAll(words);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
    }

    private static String readLine(Process process, String awaited) {
        try {
            BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
            String line = out.readLine();
            while (line != null && !line.startsWith(awaited)) line = out.readLine();
            return line == null ? "" : line;
        } catch (IOException e) {
            return "";
        }
    }

    /// The awaited line of standard output; empty if the process ended without it.
    public String firstLine() {
        try {
            return firstLine.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("no line from the node; it says: " + errors(), e);
        }
    }

    public String errors() {
        try {
            return Files.readString(errors);
        } catch (IOException e) {
            throw new AssertionError(errors + " cannot be read", e);
        }
    }

    /// Kills the process with `kill -9` and waits until it is gone.
    public void kill() {
        process.destroyForcibly();
        int code = exitCode();
        if (code == 0) throw new AssertionError("the node ended by itself before it was killed");
    }

    /// Sends SIGTERM.
    public void terminate() {
        process.destroy();
    }

    public int exitCode() {
        try {
            if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                throw new AssertionError("the node does not end; it says: " + errors());
            return process.exitValue();
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted", e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        exitCode();
    }
}
