package io.capstan.verify.live.host;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/// Starts processes that do not outlive this one.
public final class ChildProcesses {
    /// Linux sends the signal of [#dyingWithParent] when the *thread* that started the child ends.
    /// This one never does.
    private static final ExecutorService PARENT =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("capstan-parent").daemon().factory());

    private ChildProcesses() {}

    /// The command, changed so that the kernel kills it when this process ends. Use [#start] for
    /// it.
    public static List<String> dyingWithParent(List<String> command) {
        return concat(List.of("setpriv", "--pdeathsig", "KILL"), command);
    }

    static List<String> concat(List<String> first, List<String> rest) {
        return Stream.concat(first.stream(), rest.stream()).toList();
    }

    public static Process start(ProcessBuilder builder) throws IOException {
        try {
            return PARENT.submit(builder::start).get();
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /// Runs the command to its end, copies its output line by line, and returns its exit code.
    public static int run(ProcessBuilder builder, PrintWriter out, PrintWriter err) {
        try (ExecutorService copiers = Executors.newCachedThreadPool()) {
            Process process = start(builder);
            process.getOutputStream().close();
            copiers.execute(() -> copy(process.errorReader(), err));
            copy(process.inputReader(), out);
            return process.onExit().join().exitValue();
        } catch (IOException e) {
            throw new HostFailure("run " + builder.command().getFirst(), e);
        }
    }

    private static void copy(BufferedReader from, PrintWriter to) {
        from.lines().forEach(line -> to.append(line + System.lineSeparator()).flush());
    }

    /// Deletes the folder if this process ends before the returned one is killed. That one has a
    /// session of its own, so a signal to the whole process group spares it. It waits a second for
    /// the other children to die.
    public static Process deleteAfterDeath(Path folder) throws IOException {
        return new ProcessBuilder(
                        "setsid",
                        "sh",
                        "-c",
                        "read -r line; sleep 1; rm -rf -- \"$0\"",
                        folder.toString())
                .start();
    }
}
