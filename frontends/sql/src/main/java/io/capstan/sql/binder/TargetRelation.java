package io.capstan.sql.binder;

import io.capstan.sql.relation.Relation;
import java.util.List;

/// The relation that a statement writes, and the views through which the statement sees it.
///
/// @param base a table, or a view whose triggers take the rows
/// @param views from the one that the statement names to the one over `base`
public record TargetRelation(Relation base, List<UpdatableView> views) {
    /// The relation that the statement names.
    public Relation named() {
        return views.isEmpty() ? base : views.getFirst().view();
    }
}
