package io.capstan.sql.plan;

import io.capstan.sql.inverted.InvertedPart;
import java.util.List;

/// An inverted index as the planner sees it: its keys and its predicate, and how each key is split.
public record InvertedIndex(ComputedIndex definition, List<InvertedPart> parts) {
    /// A table that can have such indexes.
    public interface Owner {
        List<InvertedIndex> invertedIndexes();
    }
}
