package io.capstan.sql.binder;

import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.List;

/// The relation that a statement writes, and the views through which the statement sees it.
///
/// @param base a table, or a view whose triggers take the rows
/// @param views from the one that the statement names to the one over `base`
/// @param policyCommands those whose policies a row must pass to be seen
public record TargetRelation(
        Relation base, List<UpdatableView> views, List<SqlPrivilege> policyCommands) {
    /// The view whose owner's rights count for the base; 0 if the statement names that itself.
    public int viewOid() {
        return views.isEmpty() ? 0 : views.getLast().view().oid();
    }

    /// The relation that the statement names.
    public Relation named() {
        return views.isEmpty() ? base : views.getFirst().view();
    }
}
