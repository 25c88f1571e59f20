package io.capstan.core.policy;

import io.capstan.core.version.ConflictRule;

/// What a guarantee card says about a table's conflict rule.
public final class ConflictText {
    private ConflictText() {}

    public static String name(ConflictRule rule) {
        return switch (rule) {
            case LWW -> "last writer wins";
            case SIBLINGS -> "siblings";
            case CRDT -> "CRDTs";
            case CELLS -> "merged by cell";
        };
    }

    /// The end of the line about partitions.
    public static String inPartition(ConflictRule rule) {
        return switch (rule) {
            case LWW -> "; of two concurrent writes to one row one is LOST";
            case SIBLINGS -> "; concurrent writes to one row are both kept";
            case CRDT ->
                    "; concurrent updates of one row are merged, a register keeps the later; while a replica is away, a key takes about 1,000,000 updates of new clients";
            case CELLS -> "; of two concurrent writes to one cell one is LOST";
        };
    }
}
