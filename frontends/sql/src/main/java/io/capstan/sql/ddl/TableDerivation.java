package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.TableClauses;
import io.capstan.sql.syntax.TableConstraint;
import java.util.ArrayList;
import java.util.List;

/// Gives a new table its columns and constraints: those of its parents, then those that are written
/// or named with LIKE.
final class TableDerivation {
    private final SchemaEdit edit;
    private final int oid;
    private final Ddl.CreateTable create;
    private final List<LikeClause> likes = new ArrayList<>();

    TableDerivation(SchemaEdit edit, int oid, Ddl.CreateTable create) {
        this.edit = edit;
        this.oid = oid;
        this.create = create;
    }

    void addColumns() {
        if (!create.clauses().parents().isEmpty() || create.clauses().partitionBy() != null)
            throw SqlException.unsupported("partitioning and inheritance");
        int added = 0;
        for (TableClauses.Like written : create.clauses().likes()) {
            new NewColumns(edit, oid).add(create.columns().subList(added, written.columnsBefore()));
            added = written.columnsBefore();
            likes.add(new LikeClause(edit, oid, written));
            likes.getLast().columns().forEach(new TableCopy(edit, edit.table(oid), oid)::addColumn);
        }
        new NewColumns(edit, oid).add(create.columns().subList(added, create.columns().size()));
        likes.forEach(LikeClause::copyColumnDetails);
    }

    /// Foreign keys come last, because they can refer to an index that LIKE copies.
    void addConstraints(List<TableConstraint> written) {
        var constraints = new Constraints(edit, oid);
        constraints.addAll(
                written.stream()
                        .filter(each -> !(each instanceof TableConstraint.ForeignKey))
                        .toList());
        likes.forEach(LikeClause::copyConstraints);
        constraints.addAll(
                written.stream().filter(TableConstraint.ForeignKey.class::isInstance).toList());
    }
}
