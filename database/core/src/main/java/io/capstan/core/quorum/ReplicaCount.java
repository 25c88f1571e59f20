package io.capstan.core.quorum;

import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import java.util.Locale;
import java.util.Optional;

/// How many of a row's replicas must answer a read or hold a write before the client gets an
/// answer. A word (`one`, `majority`, `all`) adapts when the number of replicas changes; a number
/// does not.
@SuppressWarnings("deprecation") // its first name is an interface of it
public record ReplicaCount(Kind kind, int number) implements Replies {
    /// The form in which the number was given.
    public enum Kind {
        /// The number in the table's policy.
        AS_TABLE,
        ONE,
        MAJORITY,
        ALL,
        NUMBER,
        LOCAL_MAJORITY
    }

    /// An upper bound; no row has more replicas.
    public static final int MAX = 999;

    public static final ReplicaCount AS_TABLE = new ReplicaCount(Kind.AS_TABLE, 0);
    public static final ReplicaCount ONE = new ReplicaCount(Kind.ONE, 0);
    public static final ReplicaCount MAJORITY = new ReplicaCount(Kind.MAJORITY, 0);
    public static final ReplicaCount ALL = new ReplicaCount(Kind.ALL, 0);

    /// A majority of the replicas in the region of the node that the client uses.
    public static final ReplicaCount LOCAL_MAJORITY = new ReplicaCount(Kind.LOCAL_MAJORITY, 0);

    public ReplicaCount {
        Invariant.check(
                kind == Kind.NUMBER ? number > 0 : number == 0, "%s replies as %s", number, kind);
    }

    public static ReplicaCount exactly(int number) {
        return new ReplicaCount(Kind.NUMBER, number);
    }

    /// Parses `one`, `local_majority`, `majority`, `all` or a number from 1 to [#MAX]; empty for
    /// anything else.
    public static Optional<ReplicaCount> parse(String word) {
        return switch (word.strip().toLowerCase(Locale.ROOT)) {
            case "one" -> Optional.of(ONE);
            case "majority" -> Optional.of(MAJORITY);
            case "local_majority" -> Optional.of(LOCAL_MAJORITY);
            case "all" -> Optional.of(ALL);
            case String number when number.matches("[1-9]\\d{0,2}") ->
                    Optional.of(exactly(Integer.parseInt(number)));
            default -> Optional.empty();
        };
    }

    /// The number of replicas out of `replicas`; `usual` is the number in the table's policy.
    /// [#LOCAL_MAJORITY] gives 1, the fewest that it can be: a region may have only one replica.
    public int resolve(int replicas, ReplicaCount usual) {
        return switch (kind) {
            case AS_TABLE ->
                    usual.kind == Kind.AS_TABLE ? majority(replicas) : usual.resolve(replicas);
            case ONE, LOCAL_MAJORITY -> 1;
            case MAJORITY -> majority(replicas);
            case ALL -> replicas;
            case NUMBER -> number;
        };
    }

    /// The number of replicas out of `replicas`, if the table has no default of its own.
    public int resolve(int replicas) {
        return resolve(replicas, MAJORITY);
    }

    @Internal
    public boolean isLocal() {
        return kind == Kind.LOCAL_MAJORITY;
    }

    @Override
    public ReplicaCount toReplicaCount() {
        return this;
    }

    /// @deprecated use [#resolve(int, ReplicaCount)]
    @Deprecated
    @Override
    public int among(int replicas, Replies usual) {
        return resolve(replicas, usual.toReplicaCount());
    }

    /// @deprecated use [#resolve(int)]
    @Deprecated
    @Override
    public int among(int replicas) {
        return resolve(replicas);
    }

    private static int majority(int replicas) {
        return replicas / 2 + 1;
    }

    @Override
    public String toString() {
        return kind == Kind.NUMBER
                ? Integer.toString(number)
                : kind.name().toLowerCase(Locale.ROOT);
    }
}
