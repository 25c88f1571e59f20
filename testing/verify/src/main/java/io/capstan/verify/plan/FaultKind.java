package io.capstan.verify.plan;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The kinds of faults of a live run, as named on the command line.
public enum FaultKind {
    /// SIGKILL, then a restart on the same folder.
    KILL(Lane.PROCESS),
    /// SIGSTOP, later SIGCONT.
    PAUSE(Lane.PROCESS),
    /// SIGTERM, then a restart on the same folder.
    RESTART(Lane.PROCESS),
    /// Links are cut, in any [PartitionShape].
    PARTITION(Lane.NETWORK),
    /// Links are delayed or limited in bandwidth.
    SLOW(Lane.NETWORK),
    /// A power loss: all nodes are killed at once and lose their unsynced bytes.
    DISK(Lane.PROCESS),
    /// A node restarts with clock errors within the limits that the cluster supports.
    CLOCK(Lane.PROCESS),
    /// No packet passes between one node and the others.
    DROP_NODE(Lane.NETWORK),
    /// No packet passes between two nodes.
    DROP_LINK(Lane.NETWORK),
    /// One node's packets, or its connections, do not reach another node.
    DROP_DIRECTION(Lane.NETWORK),
    /// One TCP connection loses all its packets; new ones work.
    DROP_CONNECTION(Lane.NETWORK),
    /// Only small packets pass between two nodes.
    DROP_LARGE(Lane.NETWORK),
    /// Nodes are killed, and their file systems lose what was not synced.
    POWER_CUT(Lane.PROCESS),
    /// Bits flip in the files of one node.
    DAMAGE(Lane.PROCESS);

    /// Faults of one lane follow one another; those of different lanes overlap.
    public enum Lane {
        PROCESS,
        NETWORK
    }

    private final Lane lane;

    FaultKind(Lane lane) {
        this.lane = lane;
    }

    public Lane lane() {
        return lane;
    }

    /// The kinds of a run with a host for each node, or of a run with proxies.
    public static List<FaultKind> all(boolean onHosts) {
        return List.copyOf(onHosts ? EnumSet.range(DROP_NODE, DAMAGE) : EnumSet.range(KILL, CLOCK));
    }

    /// The name on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Optional<FaultKind> fromLabel(String word) {
        return Arrays.stream(values()).filter(k -> k.label().equals(word)).findFirst();
    }

    /// Parses kinds separated by commas, `all` or `none`; returns each once, in the order of the
    /// enum. Throws [IllegalArgumentException] with a message for people.
    public static List<FaultKind> parse(String list, boolean onHosts) {
        String words = list.strip().toLowerCase(Locale.ROOT);
        if (words.equals("none")) return List.of();
        if (words.equals("all")) return all(onHosts);
        List<FaultKind> given = new ArrayList<>();
        for (String word : words.split(",", -1))
            given.add(
                    fromLabel(word.strip())
                            .filter(all(onHosts)::contains)
                            .orElseThrow(() -> unknown(word.strip(), onHosts)));
        return Arrays.stream(values()).filter(given::contains).toList();
    }

    private static IllegalArgumentException unknown(String word, boolean onHosts) {
        String problem =
                fromLabel(word).isEmpty()
                        ? "unknown fault '" + word + "'"
                        : "the fault "
                                + word
                                + (onHosts ? " does not work with --hosts" : " needs --hosts");
        String labels =
                all(onHosts).stream().map(FaultKind::label).collect(Collectors.joining(", "));
        return new IllegalArgumentException(problem + "; use " + labels + ", all or none");
    }
}
