package io.capstan.sql.relation;

import io.capstan.sql.syntax.SqlPrivilege;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A privilege that a statement needs on a relation.
///
/// @param privileges bits of [SqlPrivilege], of which one is enough
/// @param columns the numbers of the columns on all of which it may be held instead; if there are
///   none, any column will do. Null if only the whole relation counts.
/// @param viewOid the view that names the relation, or 0 if the statement itself does
/// @param bypassesPolicies whether the statement uses rows without regard to row-level security. It
///   is then refused to a role that is subject to it.
public record Need(
        Relation relation,
        int privileges,
        @Nullable Supplier<List<Integer>> columns,
        int viewOid,
        boolean bypassesPolicies) {
    /// Stands for the view where a policy names the relation: the user needs no USAGE of its
    /// schema.
    public static final int IN_POLICY = -1;

    /// For all rows and columns.
    public static Need of(SqlPrivilege privilege, Relation relation) {
        return new Need(relation, privilege.bit(), null, 0, true);
    }

    public boolean writesOrLocks() {
        return privileges != SqlPrivilege.SELECT.bit();
    }

    public Need onColumns(List<Integer> numbers) {
        return new Need(relation, privileges, () -> numbers, viewOid, bypassesPolicies);
    }

    /// For a statement that uses no rows, or takes care of the policies itself.
    public Need withinPolicies() {
        return new Need(relation, privileges, columns, viewOid, false);
    }
}
