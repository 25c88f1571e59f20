package io.capstan.sql.plan;

import io.capstan.sql.inverted.InvertedPart;
import io.capstan.sql.nearest.Metric;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An inverted index as the planner sees it: its keys and its predicate, and how each key is split.
///
/// @param metric what it finds the nearest rows by, if it is a vector index with entries
public record InvertedIndex(
        ComputedIndex definition, List<InvertedPart> parts, @Nullable Metric metric) {
    /// A table that can have such indexes.
    public interface Owner {
        List<InvertedIndex> invertedIndexes();
    }
}
