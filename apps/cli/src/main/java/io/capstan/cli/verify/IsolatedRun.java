package io.capstan.cli.verify;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.verify.live.host.ChildProcesses;
import io.capstan.verify.live.host.HostRequirements;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Repeats `capstan verify --hosts` in a child process with an empty network namespace. Its clients
/// need a link to the hosts, and the machine's own network must not get one.
final class IsolatedRun {
    private static final String PROPERTY = "capstan.verify.isolated";

    private IsolatedRun() {}

    static boolean isThisProcess() {
        return Boolean.getBoolean(PROPERTY);
    }

    /// Returns the exit code.
    static int run(List<String> options, Path root, Terminal terminal) {
        List<String> missing = HostRequirements.missing();
        if (!missing.isEmpty()) {
            terminal.err().println("capstan verify: nothing was changed, because --hosts needs");
            missing.forEach(one -> terminal.err().println("  " + one));
            return ExitCode.UNKNOWN;
        }
        List<String> jvm =
                new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
        jvm.addAll(List.of("-D" + PROPERTY + "=true", "-Dcapstan.root=" + root));
        List<String> command = new ArrayList<>(List.of("unshare", "--net"));
        command.addAll(NodeLaunch.command(jvm, List.of(), "verify"));
        command.addAll(options);
        return ChildProcesses.run(
                new ProcessBuilder(ChildProcesses.dyingWithParent(command)),
                terminal.out(),
                terminal.err());
    }
}
