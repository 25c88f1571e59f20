package io.capstan.checker.transaction;

import java.util.Collections;
import java.util.List;

/// What decides the name of an anomaly, and which levels forbid it.
///
/// @param order the strongest order of transactions that its proof uses
/// @param usesPredicate whether its proof uses a row that a scan did not find
record AnomalyClass(AnomalyType type, IsolationLevel.Order order, boolean usesPredicate) {
    static AnomalyClass of(AnomalyType type, boolean usesPredicate) {
        return new AnomalyClass(type, IsolationLevel.Order.NONE, usesPredicate);
    }

    String name() {
        return type.label()
                + switch (order) {
                    case NONE -> "";
                    case PROCESS -> "-process";
                    case REALTIME -> "-realtime";
                };
    }

    /// The weakest levels that forbid the anomaly.
    List<IsolationLevel> ruledOut() {
        List<IsolationLevel> levels =
                switch (type) {
                    case GARBAGE_READ, DUPLICATE_ELEMENTS, G0 ->
                            List.of(IsolationLevel.READ_UNCOMMITTED);
                    case G1A,
                            DIRTY_UPDATE,
                            G1B,
                            INCOMPATIBLE_ORDER,
                            FUTURE_READ,
                            MISSED_OWN_WRITE,
                            G1C ->
                            List.of(IsolationLevel.READ_COMMITTED);
                    case NON_REPEATABLE_READ, LOST_UPDATE, G_SINGLE, LONG_FORK, G_NONADJACENT ->
                            usesPredicate
                                    ? List.of(IsolationLevel.SNAPSHOT_ISOLATION)
                                    : List.of(
                                            IsolationLevel.REPEATABLE_READ,
                                            IsolationLevel.SNAPSHOT_ISOLATION);
                    case G2_ITEM, G2 ->
                            List.of(
                                    usesPredicate
                                            ? IsolationLevel.SERIALIZABLE
                                            : IsolationLevel.REPEATABLE_READ);
                };
        return levels.stream().map(level -> level.with(order)).toList();
    }

    boolean violates(IsolationLevel level) {
        return ruledOut().stream().anyMatch(level::implies);
    }

    /// Whether this is the same type of anomaly, proved with less.
    boolean supersedes(AnomalyClass other) {
        return type == other.type
                && !equals(other)
                && other.ruledOut().stream().allMatch(this::violates);
    }

    /// What is certain if one of two cycles exists: only levels that forbid both are violated.
    AnomalyClass or(AnomalyClass other) {
        AnomalyType milder = Collections.max(List.of(type, other.type));
        boolean predicate = usesPredicate || other.usesPredicate;
        return new AnomalyClass(
                milder == AnomalyType.G2_ITEM && predicate ? AnomalyType.G2 : milder,
                Collections.max(List.of(order, other.order)),
                predicate);
    }
}
