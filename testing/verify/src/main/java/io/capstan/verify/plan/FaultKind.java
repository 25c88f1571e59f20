package io.capstan.verify.plan;

import java.util.ArrayList;
import java.util.Arrays;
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
    CLOCK(Lane.PROCESS);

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

    /// The name on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<FaultKind> fromLabel(String word) {
        return Arrays.stream(values()).filter(k -> k.label().equals(word)).findFirst();
    }

    /// Parses kinds separated by commas, `all` or `none`; returns each once, in the order of the
    /// enum. Throws [IllegalArgumentException] with a message for people.
    public static List<FaultKind> parse(String list) {
        String words = list.strip().toLowerCase(Locale.ROOT);
        if (words.equals("none")) return List.of();
        if (words.equals("all")) return List.of(values());
        List<FaultKind> given = new ArrayList<>();
        for (String word : words.split(",", -1))
            given.add(fromLabel(word.strip()).orElseThrow(() -> unknown(word)));
        return Arrays.stream(values()).filter(given::contains).toList();
    }

    private static IllegalArgumentException unknown(String word) {
        return new IllegalArgumentException(
                "unknown fault '" + word.strip() + "'; use " + labels() + ", all or none");
    }

    /// All names, separated by commas.
    public static String labels() {
        return Arrays.stream(values()).map(FaultKind::label).collect(Collectors.joining(", "));
    }
}
