package io.capstan.sql.ddl;

import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.VariableValues;
import io.capstan.sql.dml.DmlPlan;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TableConstraint;
import io.capstan.sql.table.TableContext;
import io.capstan.sql.table.write.TableBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// CREATE TABLE and CREATE TABLE AS.
record TableCreation(SchemaEdit edit) {
    void create(Ddl.CreateTable create) {
        OptionalInt created =
                createEmpty(
                        create.name(),
                        create.ifNotExists(),
                        create.persistence(),
                        create.options());
        if (created.isEmpty()) return;
        int oid = created.getAsInt();
        TemporaryEdits.setOnCommit(edit, oid, create.clauses().onCommit());
        var derivation = new TableDerivation(edit, oid, create);
        derivation.addColumns();
        List<TableConstraint> constraints = new ArrayList<>(create.constraints());
        create.columns().forEach(column -> constraints.addAll(column.constraints()));
        derivation.addConstraints(constraints);
        requireKeyOrTransactions(edit.table(oid));
        new SpreadKeys(edit).configureRows(oid, create.options());
    }

    /// Returns the number of rows if the query ran.
    OptionalLong createFromQuery(Ddl.CreateTableAs create) {
        VariableValues routine = edit.context().variables();
        StatementBinder binder =
                StatementBinder.withoutParameters(
                                edit.context().names(), DmlPlan.binder(edit.context()))
                        .withVariables(routine.variables());
        QueryPlan query = binder.query(create.query());
        BoundStatement bound = binder.finish();
        if (create.columns().size() > query.columns().size())
            throw new SqlException(SqlState.SYNTAX_ERROR, "too many column names were specified");
        OptionalInt created =
                createEmpty(
                        create.name(),
                        create.ifNotExists(),
                        create.persistence(),
                        create.options());
        if (created.isEmpty()) return OptionalLong.empty();
        TemporaryEdits.setOnCommit(edit, created.getAsInt(), create.onCommit());
        TableDefinition table = edit.table(created.getAsInt());
        requireKeyOrTransactions(table);
        for (TableColumn column : NewColumns.ofQuery(query, create.columns()))
            table = table.with(column);
        edit.put(table);
        new SpreadKeys(edit).configureRows(table.oid(), create.options());
        new DirectoryTables(edit).update(edit.catalogOfStorage());
        if (!create.withData()) return OptionalLong.empty();
        edit.context().transaction().readTables().lock(TableContext.onlyRead(bound.needs()));
        edit.context().useRows(bound.relations());
        long rows =
                fill(
                        edit.table(table.oid()),
                        query.open(bound.start(edit.context(), routine.values().get())));
        if (rows > 0) edit.context().rowsInserted(edit.table(table.oid()));
        if (bound.modifies()) edit.context().writes().finish();
        return OptionalLong.of(rows);
    }

    long fill(TableDefinition table, RowCursor source) {
        int columnCount = table.columns().size();
        RowCursor rows =
                () -> {
                    @Nullable Object[] values = source.next();
                    if (values == null) return null;
                    @Nullable Object[] row = Arrays.copyOf(values, columnCount + 2);
                    row[columnCount + 1] = edit.context().newRowId(table);
                    return row;
                };
        return new TableBuilder(edit.context(), table).fill(rows, table.storageIds());
    }

    private OptionalInt createEmpty(
            QualifiedName name,
            boolean ifNotExists,
            Ddl.Persistence persistence,
            List<Option> options) {

        int schemaOid = edit.schemaFor(name);
        if (!edit.claimName(schemaOid, name.name(), ifNotExists)) return OptionalInt.empty();
        int oid = edit.newId();
        new StorageOptions(edit).setOnTable(oid, options);
        edit.put(
                TableDefinition.empty(
                        oid,
                        schemaOid,
                        name.name(),
                        SchemaDefinition.isTemporary(oid)
                                ? TemporaryEdits.newStorage(edit, options)
                                : new TablePlacement(edit).place(oid, options)));
        new Tuning(edit).setPersistence(oid, persistence);
        return OptionalInt.of(oid);
    }

    private static void requireKeyOrTransactions(TableDefinition table) {
        if (!table.storage().keyspace().transactional() && table.primaryKey().isEmpty())
            throw SqlException.unsupported("a table with neither transactions nor a primary key");
    }
}
