package io.capstan.acceptance.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.Unchecked;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.Terminal;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.AbstractStringAssert;

/// A command that has started, on a thread or as a process. Its output goes to files, and it ends
/// with its cluster at the latest.
public final class RunningCommand {
    private static final int TIMEOUT_SECONDS = 90;

    private final String name;
    private final Path out;
    private final Path err;
    private CompletableFuture<Integer> exit = new CompletableFuture<>();
    private Optional<Process> process = Optional.empty();

    private RunningCommand(ProcessCluster cluster, String name) {
        this.name = name;
        out = Unchecked.get(() -> Files.createTempFile(cluster.folder(), "command", ".out"));
        err = Unchecked.get(() -> Files.createTempFile(cluster.folder(), "command", ".err"));
    }

    static RunningCommand inThread(ProcessCluster cluster, List<String> words) {
        RunningCommand command = new RunningCommand(cluster, String.join(" ", words));
        Executor ownThread =
                task ->
                        cluster.<AutoCloseable>closeLater(
                                Thread.ofPlatform().daemon().start(task)::interrupt);
        command.exit = CompletableFuture.supplyAsync(() -> command.run(words), ownThread);
        return command;
    }

    private int run(List<String> words) {
        try (PrintWriter results = writer(out);
                PrintWriter notices = writer(err)) {
            return Capstan.run(new Terminal(results, notices, false), words.toArray(String[]::new));
        }
    }

    private static PrintWriter writer(Path file) {
        return new PrintWriter(Unchecked.get(() -> Files.newOutputStream(file)), true, UTF_8);
    }

    /// Starts any program.
    public static RunningCommand inProcess(
            ProcessCluster cluster, String name, ProcessBuilder builder) {
        RunningCommand command = new RunningCommand(cluster, name);
        builder.redirectOutput(command.out.toFile()).redirectError(command.err.toFile());
        Process started = Unchecked.get(builder::start);
        command.process = Optional.of(started);
        command.exit = started.onExit().thenApply(Process::exitValue);
        cluster.<AutoCloseable>closeLater(command::kill);
        return command;
    }

    public boolean isRunning() {
        return !exit.isDone();
    }

    /// Its standard output so far.
    public String out() {
        return read(out);
    }

    /// Both streams so far.
    public String text() {
        return read(out) + read(err);
    }

    /// Without the JVM's note on the start-up cache that the checks give it.
    private static String read(Path file) {
        return new String(Unchecked.get(() -> Files.readAllBytes(file)), UTF_8)
                .replaceFirst("^NOTE: Picked up JDK_JAVA_OPTIONS.*\n?", "");
    }

    /// Waits until it has printed a match, and returns the match's last group, or all of it.
    public String await(String pattern) {
        Matcher match = Pattern.compile(pattern, Pattern.MULTILINE).matcher("");
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (isRunning() && System.nanoTime() < until && !match.reset(text()).find())
            Unchecked.run(() -> Thread.sleep(20));
        assertThat(match.reset(text()).find())
                .as("%s prints %s in%n%s", name, pattern, text())
                .isTrue();
        return match.group(match.groupCount());
    }

    /// Waits for the end, like all methods down to [#fails].
    public CommandResult result() {
        return new CommandResult(Unchecked.get(exit::get), read(out), read(err));
    }

    public String output() {
        return read(outputFile()).stripTrailing();
    }

    public Path outputFile() {
        requireExitCode(0);
        return out;
    }

    public AbstractStringAssert<?> succeeds() {
        return endsWith(0);
    }

    public AbstractStringAssert<?> endsWith(int code) {
        requireExitCode(code);
        return assertThat(text()).as(name);
    }

    private void requireExitCode(int code) {
        assertThat(Unchecked.<Integer>get(exit::get))
                .as(() -> name + "\n" + text())
                .isEqualTo(code);
    }

    public AbstractStringAssert<?> fails() {
        assertThat(result().exitCode()).as("%s%n%s", name, text()).isNotZero();
        return assertThat(text()).as(name);
    }

    /// Only a process has the methods from here on.
    public Process process() {
        return process.orElseThrow();
    }

    public RunningCommand type(String... lines) {
        Unchecked.run(
                () -> process().outputWriter().append(String.join("\n", lines) + "\n").flush());
        return this;
    }

    public RunningCommand endInput() {
        Unchecked.run(process().getOutputStream()::close);
        return this;
    }

    public void kill() {
        process().destroyForcibly();
        exit.join();
    }
}
