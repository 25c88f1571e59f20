package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.PartitionBound;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TableClauses;
import io.capstan.sql.syntax.TableConstraint;
import io.capstan.sql.table.CatalogNamespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Gives a new table its columns and constraints: those of its parents, then those that are written
/// or named with LIKE.
final class TableDerivation {
    private final SchemaEdit edit;
    private final int oid;
    private final Ddl.CreateTable create;
    private final TableClauses clauses;
    private final List<TableDefinition> parents;
    private final InheritedColumns inherited;
    private final List<LikeClause> likes = new ArrayList<>();
    private int ownColumns;

    TableDerivation(SchemaEdit edit, int oid, Ddl.CreateTable create) {
        this.edit = edit;
        this.oid = oid;
        this.create = create;
        clauses = create.clauses();
        parents = clauses.parents().stream().map(this::findParent).toList();
        inherited = new InheritedColumns(edit, oid);
    }

    private TableDefinition findParent(QualifiedName name) {
        RelationDefinition found = edit.relation(name, false).orElseThrow();
        if (found.oid() == oid) {
            found =
                    edit.namesBefore()
                            .find(name)
                            .orElseThrow(() -> CatalogNamespace.undefinedRelation(name));
            edit.access().requireReachable(List.of(found.oid()));
        }
        if (found instanceof TableDefinition table && !table.isMaterializedView()) return table;
        throw Parents.wrongType(
                "inherited relation \"" + name.name() + "\" is not a table or foreign table");
    }

    void addColumns() {
        parents.forEach(this::enter);
        Set<String> conflicts = inherited.addFrom(parents);
        if (clauses.ofType() != null)
            new TypedTables(edit).addColumns(oid, create, clauses.ofType());
        if (clauses.bound() != null || clauses.ofType() != null) addOptions();
        else addOwnColumns();
        create.columns().stream()
                .filter(column -> column.defaultValue() != null)
                .forEach(column -> conflicts.remove(column.name()));
        for (String name : conflicts)
            throw SqlErrors.of(
                            SqlState.INVALID_COLUMN_DEFINITION,
                            "column \"%s\" inherits conflicting default values",
                            name)
                    .withHint("To resolve the conflict, specify a default explicitly.");
        if (clauses.partitionBy() != null) partition(clauses.partitionBy());
    }

    private void enter(TableDefinition parent) {
        TableDefinition table = edit.table(oid);
        PartitionBound bound = null;
        if (clauses.bound() == null) {
            if (clauses.partitionBy() != null)
                throw new SqlException(
                        SqlState.INVALID_OBJECT_DEFINITION,
                        "cannot create partitioned table as inheritance child");
            new Parents(edit).requireInheritable(parent, table);
        } else {
            if (!parent.isPartitioned())
                throw SqlErrors.of(
                        SqlState.INVALID_OBJECT_DEFINITION,
                        "\"%s\" is not partitioned",
                        parent.name());
            Partitions.requireSamePersistence(parent, table, "create");
            bound = new PartitionDefinitions(edit, parent).bound(clauses.bound(), table.name());
        }
        new Parents(edit).enter(parent, table, bound);
    }

    private void addOptions() {
        Set<String> names = new TreeSet<>();
        for (ColumnDefinition written : create.columns()) {
            if (!names.add(written.name()))
                throw SqlErrors.of(
                        SqlState.DUPLICATE_COLUMN,
                        "column \"%s\" specified more than once",
                        written.name());
            inherited.applyClauses(written);
        }
    }

    private void addOwnColumns() {
        int added = 0;
        for (TableClauses.Like written : clauses.likes()) {
            addWritten(create.columns().subList(added, written.columnsBefore()));
            added = written.columnsBefore();
            likes.add(new LikeClause(edit, oid, written));
            for (TableColumn column : likes.getLast().columns()) {
                ownColumns++;
                if (inherited.isInherited(column.name()))
                    inherited.mergeLocal(
                            column.name(), column.type(), column.notNull(), ownColumns);
                else new TableCopy(edit, edit.table(oid), oid).addColumn(column);
            }
        }
        addWritten(create.columns().subList(added, create.columns().size()));
        likes.forEach(LikeClause::copyColumnDetails);
    }

    private void addWritten(List<ColumnDefinition> columns) {
        List<ColumnDefinition> fresh = new ArrayList<>();
        List<ColumnDefinition> merged = new ArrayList<>();
        for (ColumnDefinition written : columns) {
            ownColumns++;
            boolean merges = inherited.isInherited(written.name());
            if (merges)
                inherited.mergeLocal(
                        written.name(),
                        new NewColumns(edit, oid).typeOf(written),
                        written.notNull(),
                        ownColumns);
            (merges ? merged : fresh).add(written);
        }
        new NewColumns(edit, oid).add(fresh);
        merged.forEach(inherited::applyClauses);
    }

    private void partition(TableClauses.PartitionBy written) {
        for (Option option : create.options())
            throw SqlErrors.of(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "unrecognized parameter \"%s\"",
                            option.name())
                    .withHint(
                            "A partitioned table has no rows of its own. Give the option to its partitions.");
        TableDefinition table = edit.table(oid);
        edit.put(
                table.with(
                        table.traits()
                                .withKey(new PartitionDefinitions(edit, table).key(written))));
    }

    /// Foreign keys come last, because they can refer to an index that is copied.
    void addConstraints(List<TableConstraint> written) {
        for (TableDefinition parent : parents) {
            InheritedParts.inheritable(parent)
                    .forEach(check -> new InheritedParts(edit).inherit(parent, check, oid, false));
            if (parent.isPartitioned()) new Partitions(edit).inheritKeys(parent, oid);
        }
        var constraints = new Constraints(edit, oid);
        constraints.addAll(
                written.stream()
                        .filter(each -> !(each instanceof TableConstraint.ForeignKey))
                        .toList());
        likes.forEach(LikeClause::copyConstraints);
        constraints.addAll(
                written.stream().filter(TableConstraint.ForeignKey.class::isInstance).toList());
        if (clauses.bound() == null) return;
        new StorageUpdate(edit).run();
        new Partitions(edit).shrinkDefault(parents.getFirst(), oid);
    }
}
