package io.capstan.core.transaction;

import java.util.Optional;
import java.util.stream.Stream;

/// How the shards of a transaction agree on its outcome. Both are atomic under every failure; they
/// differ in their cost, and in which shards must be available for a commit to end. A small
/// transaction that chooses neither commits by votes, in one round, and needs all its shards for
/// that.
public enum CommitProtocol {
    /// Two-phase commit. One of the shards decides, and the others wait for it.
    TWO_PHASE("2pc"),
    /// Three-phase commit. Any majority of the shards can decide. Needs cluster version 10.
    THREE_PHASE("3pc");

    private final String label;

    CommitProtocol(String label) {
        this.label = label;
    }

    /// `2pc` or `3pc`.
    public String label() {
        return label;
    }

    /// The protocol with this label, in any case; empty if there is none.
    public static Optional<CommitProtocol> named(String label) {
        return Stream.of(values()).filter(each -> each.label.equalsIgnoreCase(label)).findFirst();
    }
}
