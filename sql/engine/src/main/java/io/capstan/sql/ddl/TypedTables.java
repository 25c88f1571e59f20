package io.capstan.sql.ddl;

import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.CompositeDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableType;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeDdl;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// CREATE TABLE OF and ALTER TABLE OF. The columns of such a table change only with its type.
record TypedTables(SchemaEdit edit) {
    /// Gives a new table the type's columns.
    void addColumns(int tableOid, Ddl.CreateTable create, QualifiedName typeName) {
        if (create.columns().stream()
                .anyMatch(column -> column.identity() != null || column.generated() != null)) {
            boolean identity =
                    create.columns().stream().anyMatch(column -> column.identity() != null);
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    (identity ? "identity" : "generated")
                            + " columns are not supported on typed tables");
        }
        CompositeDefinition type = require(typeName);
        TableDefinition table = edit.table(tableOid);
        for (TableColumn attribute : type.attributes())
            table =
                    table.with(
                            TableColumn.of(
                                    table.lastColumnNumber() + 1,
                                    attribute.name(),
                                    attribute.type()));
        edit.put(table);
        edit.put(new TableType(edit.newId(), tableOid, type.oid()));
    }

    /// OF, or NOT OF if there is no name.
    void set(TableDefinition table, @Nullable QualifiedName typeName) {
        Optional<TableType> old = TableType.of(edit.catalog(), table.oid());
        edit.requireRightToChange(table);
        if (typeName == null) {
            edit.remove(
                    old.orElseThrow(() ->
                                    SqlErrors.of(
                                            SqlState.WRONG_OBJECT_TYPE,
                                            "\"%s\" is not a typed table",
                                            table.name()))
                            .oid());
            return;
        }
        CompositeDefinition type = require(typeName);
        if (!table.traits().parentOids().isEmpty())
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "typed tables cannot inherit");
        requireSameColumns(table, type.attributes());
        edit.put(
                new TableType(
                        old.map(TableType::oid).orElseGet(edit::newId), table.oid(), type.oid()));
    }

    void requireAllowed(TableDefinition table, AlterAction action) {
        String refused =
                switch (action) {
                    case AlterAction.AddColumn _ -> "add column to";
                    case AlterAction.DropColumn _ -> "drop column from";
                    case AlterAction.RenameColumn _ -> "rename column of";
                    case AlterAction.SetType _ -> "alter column type of";
                    case AlterAction.Inherit _ -> "change inheritance of";
                    default -> null;
                };
        if (refused != null && TableType.of(edit.catalog(), table.oid()).isPresent())
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE, "cannot " + refused + " typed table");
    }

    /// Makes a change of the type in its tables.
    void passOn(CompositeDefinition type, TypeDdl.AttributeChange change, boolean cascade) {
        for (TableType typed : edit.catalog().objects(TableType.class)) {
            if (typed.typeOid() != type.oid()) continue;
            if (!cascade)
                throw SqlErrors.of(
                                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                                "cannot alter type \"%s\" because it is the type of a typed table",
                                type.name())
                        .withHint("Use ALTER ... CASCADE to alter the typed tables too.");
            edit.requireNoDeferredChecks(edit.table(typed.parentOid()), "ALTER TABLE");
            TableAlteration.withDescendants(edit, typed.parentOid()).apply(action(change));
            new StorageUpdate(edit).run();
        }
    }

    private static AlterAction action(TypeDdl.AttributeChange change) {
        return switch (change) {
            case TypeDdl.AddAttribute(TypeDdl.Attribute added) ->
                    new AlterAction.AddColumn(
                            new ColumnDefinition(
                                    added.name(),
                                    added.type(),
                                    added.collation(),
                                    false,
                                    null,
                                    null,
                                    null,
                                    List.of(),
                                    SqlException.NO_POSITION),
                            false);
            case TypeDdl.DropAttribute(String name, boolean ifExists) ->
                    new AlterAction.DropColumn(name, ifExists, true);
            case TypeDdl.SetAttributeType(TypeDdl.Attribute changed) ->
                    new AlterAction.SetType(
                            changed.name(), changed.type(), changed.collation(), null);
            case TypeDdl.RenameAttribute(String name, String newName) ->
                    new AlterAction.RenameColumn(name, newName);
        };
    }

    private CompositeDefinition require(QualifiedName name) {
        SqlType type =
                TypeResolver.resolve(
                        new TypeName(name, List.of(), false, null), edit.context().names());
        return edit.catalog()
                .object(CompositeDefinition.class, type.oid())
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.WRONG_OBJECT_TYPE,
                                "type %s is not a composite type",
                                type.displayName()));
    }

    private static void requireSameColumns(TableDefinition table, List<TableColumn> attributes) {
        List<TableColumn> columns = table.columns();
        for (int i = 0; i < attributes.size(); i++) {
            String name = attributes.get(i).name();
            if (i == columns.size()) throw mismatch("table is missing column \"%s\"", name);
            if (!columns.get(i).name().equals(name))
                throw mismatch(
                        "table has column \"%s\" where type requires \"%s\"",
                        columns.get(i).name(), name);
            if (!columns.get(i).type().equals(attributes.get(i).type()))
                throw mismatch(
                        "table \"%s\" has different type for column \"%s\"", table.name(), name);
        }
        if (columns.size() > attributes.size())
            throw mismatch("table has extra column \"%s\"", columns.get(attributes.size()).name());
    }

    private static SqlException mismatch(String template, Object... names) {
        return SqlErrors.of(SqlState.DATATYPE_MISMATCH, template, names);
    }
}
