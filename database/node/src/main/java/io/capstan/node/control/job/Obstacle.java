package io.capstan.node.control.job;

import io.capstan.core.catalog.ClusterSetting;
import java.util.Optional;

/// Why a replica does not move now; `text` says it to people.
record Obstacle(Cause cause, String text) {
    /// In the order in which an operator has to deal with them.
    enum Cause {
        NO_MAJORITY,
        NO_NODE,
        /// The table's own quorums allow writes that only the silent replicas hold.
        SMALL_QUORUM,
        /// Requests may have asked for less than the table's write quorum.
        WEAKER_WRITES,
        ALTERED,
        /// It passes by itself.
        BUSY
    }

    /// What an operator can do if the replica's node is dead; empty if nothing needs doing.
    Optional<String> decision(String node) {
        String question = text + "; start " + node + " again, or ";
        String remove = "capstan node remove " + node;
        return switch (cause) {
            case NO_MAJORITY ->
                    Optional.of(
                            text
                                    + "; start the nodes that are down, or drop the table and restore it from a backup, or keep what the survivors have with capstan recover");
            case NO_NODE ->
                    Optional.of(
                            question
                                    + "start a new node with --join, which then gets the replicas");
            case SMALL_QUORUM -> Optional.of(question + "give up such writes: " + remove);
            case WEAKER_WRITES ->
                    Optional.of(
                            question
                                    + "give up such writes, now and in future: capstan cluster set "
                                    + ClusterSetting.TRUST_WRITE_QUORUM.settingName()
                                    + "=on");
            case ALTERED -> Optional.of(question + "go on without it: " + remove);
            case BUSY -> Optional.empty();
        };
    }
}
