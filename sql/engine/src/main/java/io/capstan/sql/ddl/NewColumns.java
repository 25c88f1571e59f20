package io.capstan.sql.ddl;

import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Adds columns to a table's definition, with their defaults and sequences.
record NewColumns(SchemaEdit edit, int tableOid) {
    /// PostgreSQL's limit, which also counts dropped columns.
    private static final int MAX_COLUMNS = 1600;

    void add(List<ColumnDefinition> columns) {
        TableDefinition table = edit.table(tableOid);
        for (ColumnDefinition written : columns) {
            SqlType type = typeOf(written);

            table =
                    table.with(
                            column(
                                            table.columns(),
                                            table.lastColumnNumber() + 1,
                                            written.name(),
                                            type)
                                    .withNotNull(written.notNull()));
        }
        edit.put(table);
        // A second pass, because a generated column can use a later one.
        columns.forEach(this::addDefault);
        refuseNestedGeneration(edit.table(tableOid));
    }

    SqlType typeOf(ColumnDefinition written) {
        SqlType type =
                serialType(written.type())
                        .orElseGet(() ->
                                Collations.storable(
                                        edit,
                                        TypeResolver.resolve(
                                                written.type(),
                                                written.collation(),
                                                edit.context().names())));
        // A table cannot contain its own rows, so `CREATE TABLE xml (body xml)` means the built-in
        // type.
        return type.relationOid() == tableOid
                        && written.type().name().schema() == null
                        && LaterBuiltIns.hasType(written.type().name().name())
                ? TypeResolver.resolve(written.type())
                : type;
    }

    /// The columns of a table or view that has the result of a query.
    static List<TableColumn> ofQuery(QueryPlan query, List<String> names) {
        List<TableColumn> columns = ofView(query, names, true);
        columns.forEach(column -> requireStorable(column.name(), column.type()));
        return columns;
    }

    /// The catalog has the whole row of a system table as `record`, and without `hasRowTypes` that
    /// of any relation.
    static List<TableColumn> ofView(QueryPlan query, List<String> names, boolean hasRowTypes) {
        List<TableColumn> columns = new ArrayList<>();
        for (OutputColumn output : query.columns()) {
            int index = columns.size();
            String name = index < names.size() ? names.get(index) : output.name();
            Collation collation = output.type().collation();
            if (collation != null && collation.isConflict())
                throw Collation.indeterminate(
                        "no collation was derived for column \""
                                + name
                                + "\" with collatable type "
                                + output.type().displayName());
            SqlType type =
                    collation != null && collation.isByCodePoints() && !hasRowTypes
                            ? output.type().withCollation(null)
                            : output.type().ofColumn();
            TableColumn column = column(columns, index + 1, name, type);
            boolean isRecord =
                    type.relationOid() != 0
                            && (!hasRowTypes || type.relationOid() < SqlCatalog.FIRST_USER_OID);
            columns.add(
                    isRecord
                            ? column.withType(
                                    type.isArray() ? SqlType.RECORD.array() : SqlType.RECORD)
                            : column);
        }
        return columns;
    }

    static TableColumn column(List<TableColumn> earlier, int number, String name, SqlType type) {
        if (number > MAX_COLUMNS)
            throw SqlErrors.of(
                    SqlState.TOO_MANY_COLUMNS, "tables can have at most %s columns", MAX_COLUMNS);
        if (earlier.stream().anyMatch(column -> column.name().equals(name)))
            throw SqlErrors.of(
                    SqlState.DUPLICATE_COLUMN, "column \"%s\" specified more than once", name);

        if (type.relationOid() == 0) requireStorable(name, type);
        return TableColumn.of(number, name, type);
    }

    static boolean isSystemColumn(String name) {
        return name.matches("tableoid|ctid|xmin|xmax|cmin|cmax");
    }

    static void requireStorable(String column, SqlType type) {
        if (!type.isStorable())
            throw SqlErrors.of(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "column \"%s\" has pseudo-type %s",
                    column,
                    type.displayName());
    }

    void addDefault(ColumnDefinition written) {
        TableDefinition table = edit.table(tableOid);
        TableColumn column = table.column(written.name()).orElseThrow();
        if (serialType(written.type()).isPresent()) {
            if (written.defaultValue() != null
                    || written.identity() != null
                    || written.generated() != null) {
                throw SqlErrors.of(
                        SqlState.SYNTAX_ERROR,
                        "multiple default values specified for column \"%s\" of table \"%s\"",
                        column.name(),
                        table.name());
            }
            SequenceDefinition sequence =
                    new SequenceChanges(edit).createFor(table, column, List.of());
            edit.put(
                    table.with(
                            column.withNotNull(true)
                                    .withDefault(
                                            TableExpressions.nextValueOf(
                                                    sequence, edit.catalog()))));
        } else if (written.identity() != null) {
            addIdentity(column, written.identity());
        } else if (written.generated() != null) {
            edit.put(
                    table.with(
                            column.withDefault(
                                    new TableExpressions(edit, table)
                                            .generated(written.generated().expr(), column))));
        } else if (written.defaultValue() != null) {
            edit.put(
                    table.with(
                            column.withDefault(
                                    new TableExpressions(edit, table)
                                            .defaultValue(written.defaultValue().expr(), column))));
        }
    }

    void addIdentity(TableColumn column, ColumnDefinition.Identity identity) {
        requireIdentityType(column.type());
        TableDefinition table = edit.table(tableOid);
        SequenceDefinition sequence =
                new SequenceChanges(edit).createFor(table, column, identity.options());
        edit.put(
                table.with(
                        column.withNotNull(true)
                                .withDefault(
                                        new ColumnDefault.Identity(
                                                sequence.oid(), identity.always()))));
    }

    static void requireIdentityType(SqlType type) {
        if (!type.isInteger() || type.isDomain())
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "identity column type must be smallint, integer, or bigint");
    }

    private static void refuseNestedGeneration(TableDefinition table) {
        for (TableColumn column : table.columns()) {
            if (column.defaultValue() instanceof ColumnDefault.Generated
                    && !table.columnsGeneratedFrom(column.number()).isEmpty()) {
                throw SqlErrors.of(
                        SqlState.INVALID_OBJECT_DEFINITION,
                        "cannot use generated column \"%s\" in column generation expression",
                        column.name());
            }
        }
    }

    private static Optional<SqlType> serialType(TypeName type) {
        Optional<SqlType> serial =
                switch (type.name().toString()) {
                    case "smallserial", "serial2" -> Optional.of(SqlType.INT2);
                    case "serial", "serial4" -> Optional.of(SqlType.INT4);
                    case "bigserial", "serial8" -> Optional.of(SqlType.INT8);
                    default -> Optional.empty();
                };
        if (serial.isPresent() && type.array())
            throw SqlException.unsupported("an array of serial").at(type.position());
        return serial;
    }
}
