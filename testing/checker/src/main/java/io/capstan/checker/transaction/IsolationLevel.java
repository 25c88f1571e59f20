package io.capstan.checker.transaction;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// What a store claims of its transactions: how they are isolated, and which order they respect.
public record IsolationLevel(Isolation isolation, Order order) {
    public static final IsolationLevel READ_UNCOMMITTED =
            new IsolationLevel(Isolation.READ_UNCOMMITTED, Order.NONE);
    public static final IsolationLevel READ_COMMITTED =
            new IsolationLevel(Isolation.READ_COMMITTED, Order.NONE);
    public static final IsolationLevel REPEATABLE_READ =
            new IsolationLevel(Isolation.REPEATABLE_READ, Order.NONE);
    public static final IsolationLevel SNAPSHOT_ISOLATION =
            new IsolationLevel(Isolation.SNAPSHOT_ISOLATION, Order.NONE);
    public static final IsolationLevel SERIALIZABLE =
            new IsolationLevel(Isolation.SERIALIZABLE, Order.NONE);
    public static final IsolationLevel STRICT_SERIALIZABLE = SERIALIZABLE.with(Order.REALTIME);

    /// Adya's levels. Each implies those before it, except that snapshot isolation does not imply
    /// repeatable read.
    public enum Isolation {
        READ_UNCOMMITTED,
        READ_COMMITTED,
        REPEATABLE_READ,
        SNAPSHOT_ISOLATION,
        SERIALIZABLE
    }

    /// Which transactions must take effect in the order in which they ran. Each implies those
    /// before it.
    public enum Order {
        NONE,
        /// Those of one process.
        PROCESS,
        /// All that do not overlap in time.
        REALTIME
    }

    public IsolationLevel with(Order other) {
        return new IsolationLevel(isolation, other);
    }

    /// Whether every history of this level also satisfies the other.
    public boolean implies(IsolationLevel other) {
        boolean incomparable =
                isolation == Isolation.SNAPSHOT_ISOLATION
                        && other.isolation == Isolation.REPEATABLE_READ;
        return !incomparable
                && isolation.compareTo(other.isolation) >= 0
                && order.compareTo(other.order) >= 0;
    }

    /// Whether the level forbids read skew and lost updates.
    public boolean isAboveReadCommitted() {
        return isolation.compareTo(Isolation.READ_COMMITTED) > 0;
    }

    /// Elle's name, such as `strong-session-snapshot-isolation`.
    public String label() {
        String prefix =
                switch (order) {
                    case NONE -> "";
                    case PROCESS -> "strong-session-";
                    case REALTIME -> isolation == Isolation.SERIALIZABLE ? "strict-" : "strong-";
                };
        return prefix + isolation.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static List<IsolationLevel> all() {
        return Arrays.stream(Order.values())
                .flatMap(order ->
                        Arrays.stream(Isolation.values())
                                .map(isolation -> new IsolationLevel(isolation, order)))
                .toList();
    }

    /// The level of that name. `strict` and `strong` are the same, and `-isolation` is optional.
    public static Optional<IsolationLevel> named(String name) {
        return all().stream()
                .filter(level -> canonical(level.label()).equals(canonical(name)))
                .findFirst();
    }

    private static String canonical(String name) {
        return name.toLowerCase(Locale.ROOT)
                .replaceAll("[_ ]", "-")
                .replace("strict-", "strong-")
                .replace("snapshot-isolation", "snapshot");
    }

    /// All names, for messages.
    public static String labels() {
        return "read-uncommitted, read-committed, repeatable-read, snapshot-isolation or serializable, each also after strong-session- or strict-";
    }
}
