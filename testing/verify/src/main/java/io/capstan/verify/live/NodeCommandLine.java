package io.capstan.verify.live;

import java.util.ArrayList;
import java.util.List;

/// The command line that starts a node: the Java executable, its options, and everything up to and
/// including `start`. The node's options are appended.
///
/// `clockOffsetProperty`, `clockDriftProperty`: the system properties that set a node's clock
/// errors, in milliseconds and parts per million.
public record NodeCommandLine(
        List<String> command, String clockOffsetProperty, String clockDriftProperty) {
    public NodeCommandLine {
        command = List.copyOf(command);
        if (command.isEmpty()) throw new IllegalArgumentException("the command is empty");
    }

    /// The complete command for a node with these clocks and options.
    List<String> with(NodeClocks clocks, List<String> options) {
        List<String> whole = new ArrayList<>();
        whole.add(command.getFirst());
        whole.add("-D" + clockOffsetProperty + "=" + clocks.offsetMillis());
        whole.add("-D" + clockDriftProperty + "=" + clocks.driftPpm());
        whole.addAll(command.subList(1, command.size()));
        whole.addAll(options);
        return whole;
    }
}
