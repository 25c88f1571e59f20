package io.capstan.verify.live.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;

/// A new network namespace and a new mount namespace, held by one idle process. Mounts in it are
/// invisible to the machine.
final class Namespaces implements AutoCloseable {
    private static final String READY = "ready";

    private final Process holder;

    /// `setUp`: shell commands that run first, inside, with these arguments.
    Namespaces(String setUp, String... arguments) {
        String script = "ip link set lo up\n" + setUp + "\necho " + READY + "; exec cat";
        List<String> command =
                ChildProcesses.concat(
                        List.of("unshare", "--net", "--mount", "sh", "-ec", script, "sh"),
                        List.of(arguments));
        try {
            holder = new ProcessBuilder(command).start();
            if (!READY.equals(holder.inputReader().readLine()))
                throw new IOException(holder.errorReader().readAllAsString().strip());
        } catch (IOException e) {
            throw new HostFailure("create a network namespace", e);
        }
    }

    /// Checks that the number still means the holder, and not a later process outside.
    long pid() {
        if (!holder.isAlive()) throw new HostFailure("the namespaces of a host have ended");
        return holder.pid();
    }

    /// The command, changed so that it runs inside and dies with this process.
    List<String> enter(List<String> command) {
        // The working folder is looked up again inside, or relative paths would miss the mounts.
        String script =
                "exec nsenter --target=" + pid() + " --net --mount env --chdir=\"$PWD\" \"$@\"";
        return ChildProcesses.dyingWithParent(
                ChildProcesses.concat(List.of("sh", "-c", script, "sh"), command));
    }

    /// Runs shell commands inside; returns their output.
    String shell(String script, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        List<String> command =
                enter(
                        ChildProcesses.concat(
                                List.of("sh", "-ec", script, "sh"), List.of(arguments)));
        if (ChildProcesses.run(
                        new ProcessBuilder(command), new PrintWriter(out), new PrintWriter(err))
                != 0) throw new HostFailure("'" + script + "' failed: " + err.toString().strip());
        return out.toString();
    }

    /// An entry of the holder in `/proc`.
    Path proc(String entry) {
        return Path.of("/proc/" + pid(), entry);
    }

    @Override
    public void close() {
        holder.destroyForcibly().onExit().join();
    }
}
