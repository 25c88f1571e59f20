package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.Inheritance;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.PartitionBound;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableTraits;
import io.capstan.sql.syntax.AlterAction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives an existing table a parent or takes one away: the rules that INHERIT and NO INHERIT share
/// with ATTACH and DETACH PARTITION.
record Parents(SchemaEdit edit) {
    /// Deeper hierarchies fail with 54000.
    private static final int MAX_DEPTH = 64;

    void alter(TableDefinition child, AlterAction.Inherit change) {
        if (child.isPartition()) throw wrongType("cannot change inheritance of a partition");
        if (child.isPartitioned() && change.inherits())
            throw wrongType("cannot change inheritance of partitioned table");
        TableDefinition parent = edit.requireTable(change.parent());
        if (!change.inherits()) {
            if (!child.traits().parentOids().contains(parent.oid()))
                throw SqlErrors.of(
                        SqlState.UNDEFINED_TABLE,
                        "relation \"%s\" is not a parent of relation \"%s\"",
                        parent.name(),
                        child.name());
            unlink(parent, child);
            return;
        }
        requireInheritable(parent, child);
        link(parent, child, null);
    }

    void requireInheritable(TableDefinition parent, TableDefinition child) {
        if (parent.isPartitioned())
            throw wrongType("cannot inherit from partitioned table \"" + parent.name() + "\"");
        if (parent.isPartition())
            throw wrongType("cannot inherit from partition \"" + parent.name() + "\"");
        if (parent.storage().isTemporary() && !child.storage().isTemporary())
            throw wrongType("cannot inherit from temporary relation \"" + parent.name() + "\"");
        if (child.traits().parentOids().contains(parent.oid()))
            throw SqlErrors.of(
                    SqlState.DUPLICATE_TABLE,
                    "relation \"%s\" would be inherited from more than once",
                    parent.name());
    }

    /// Only enters the parent. Whoever does that decides what the parent's readers see.
    void enter(TableDefinition parent, TableDefinition child, @Nullable PartitionBound bound) {
        if (edit.catalog().withDescendants(child).stream()
                .anyMatch(below -> below.oid() == parent.oid()))
            throw new SqlException(SqlState.DUPLICATE_TABLE, "circular inheritance not allowed")
                    .withDetail(
                            SqlErrors.format(
                                    "\"%s\" is already a child of \"%s\".",
                                    parent.name(), child.name()));
        if (!parent.storage().keyspace().transactional()
                || !child.storage().keyspace().transactional())
            throw SqlException.unsupported(
                    "a table without isolation as a parent, child or partition");
        if (edit.catalog().ancestors(parent).size() >= MAX_DEPTH)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "partitions can be nested at most %s levels deep",
                    MAX_DEPTH);
        edit.requireRightToChange(parent);
        edit.put(
                child.with(
                        child.traits()
                                .withParents(
                                        Stream.concat(
                                                        child.traits().parentOids().stream(),
                                                        Stream.of(parent.oid()))
                                                .toList(),
                                        bound)));
    }

    /// The child must have the parent's columns and checks. A partition has none of them as its
    /// own.
    void link(TableDefinition parent, TableDefinition child, @Nullable PartitionBound bound) {
        enter(parent, child, bound);
        TableTraits traits = edit.table(child.oid()).traits();
        for (TableColumn column : parent.columns()) {
            TableColumn own = matching(column, child);
            if (bound != null) traits = traits.withLocal(own.number(), false);
        }
        for (CheckConstraint check : InheritedParts.inheritable(parent)) {
            CheckConstraint own = matching(check, child);
            if (bound != null) traits = traits.with(own.oid(), PartTraits.NONE.withLocal(false));
        }
        edit.put(child.with(traits));
    }

    private static TableColumn matching(TableColumn column, TableDefinition child) {
        TableColumn own =
                child.column(column.name())
                        .orElseThrow(() ->
                                mismatch("child table is missing column \"%s\"", column.name()));
        if (!own.type().equals(column.type())) throw differentType(child, column);
        if (column.notNull() && !own.notNull())
            throw mismatch("column \"%s\" in child table must be marked NOT NULL", column.name());
        if (column.defaultValue() instanceof ColumnDefault.Generated generated) {
            if (!(own.defaultValue() instanceof ColumnDefault.Generated other))
                throw mismatch(
                        "column \"%s\" in child table must be a generated column", column.name());
            if (!other.expression().meansSameAs(generated.expression()))
                throw mismatch(
                        "column \"%s\" in child table has a conflicting generation expression",
                        column.name());
        }
        return own;
    }

    static SqlException differentType(TableDefinition child, TableColumn column) {
        return mismatch(
                "child table \"%s\" has different type for column \"%s\"",
                child.name(), column.name());
    }

    private static CheckConstraint matching(CheckConstraint check, TableDefinition child) {
        CheckConstraint own =
                InheritedParts.checkNamed(child, check.name())
                        .orElseThrow(() ->
                                mismatch("child table is missing constraint \"%s\"", check.name()));
        if (!own.condition().meansSameAs(check.condition()))
            throw mismatch(
                    "child table \"%s\" has different definition for check constraint \"%s\"",
                    child.name(), check.name());
        InheritedParts.requireMergeable(
                child,
                own,
                check,
                "constraint \"%s\" conflicts with %s constraint on child table \"%s\"");
        return own;
    }

    /// What the child had only from this parent becomes its own.
    void unlink(TableDefinition parent, TableDefinition child) {
        edit.requireRightToChange(parent);
        TableDefinition free =
                child.with(
                        child.traits()
                                .withParents(
                                        child.traits().parentOids().stream()
                                                .filter(oid -> oid != parent.oid())
                                                .toList(),
                                        null));
        TableTraits traits = free.traits();
        for (TableColumn column : free.columns())
            if (Inheritance.ofColumn(edit.catalog(), free, column.name()) == 0)
                traits = traits.withLocal(column.number(), true);
        for (int oid : free.traits().parts().keySet())
            traits = traits.with(oid, traits.of(oid).withParent(0));
        edit.put(free.with(traits));
        free.checks()
                .forEach(
                        check -> new InheritedParts(edit).release(child.oid(), check.name(), true));
    }

    static SqlException wrongType(String message) {
        return new SqlException(SqlState.WRONG_OBJECT_TYPE, message);
    }

    static SqlException mismatch(String template, Object... values) {
        return SqlErrors.of(SqlState.DATATYPE_MISMATCH, template, values);
    }
}
