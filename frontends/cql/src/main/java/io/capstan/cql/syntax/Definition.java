package io.capstan.cql.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement that changes the schema. `lenient` stands for `IF EXISTS` or `IF NOT EXISTS`.
public sealed interface Definition extends Statement {
    /// The value of an option after `WITH`.
    sealed interface Property {}

    record Text(String value) implements Property {}

    record Entries(Map<String, String> values) implements Property {}

    record CreateKeyspace(String name, boolean lenient, Map<String, Property> properties)
            implements Definition {}

    record AlterKeyspace(String name, boolean lenient, Map<String, Property> properties)
            implements Definition {}

    record DropKeyspace(String name, boolean lenient) implements Definition {}

    /// Also the field of a user type.
    record ColumnDefinition(String name, TypeName type, boolean isStatic) {}

    record PrimaryKey(List<String> partition, List<String> clustering) {}

    record CreateTable(
            QualifiedName name,
            boolean lenient,
            List<ColumnDefinition> columns,
            List<PrimaryKey> keys,
            List<Statement.Ordering> order,
            Map<String, Property> properties)
            implements Definition {}

    /// What `ALTER TABLE` or `ALTER TYPE` does.
    sealed interface Alteration {}

    record Add(List<ColumnDefinition> columns, boolean lenient) implements Alteration {}

    record Drop(List<String> columns, boolean lenient) implements Alteration {}

    record Rename(Map<String, String> names, boolean lenient) implements Alteration {}

    record SetOptions(Map<String, Property> properties) implements Alteration {}

    record AlterTable(QualifiedName name, boolean lenient, Alteration alteration)
            implements Definition {}

    record DropTable(QualifiedName name, boolean lenient) implements Definition {}

    record CreateType(QualifiedName name, boolean lenient, List<ColumnDefinition> fields)
            implements Definition {}

    record AlterType(QualifiedName name, boolean lenient, Alteration alteration)
            implements Definition {}

    record DropType(QualifiedName name, boolean lenient) implements Definition {}

    /// `part` is keys, values, entries or full, or empty for the plain column.
    record IndexTarget(String column, String part) {}

    record CreateIndex(
            @Nullable String name,
            QualifiedName table,
            boolean lenient,
            List<IndexTarget> targets,
            boolean custom,
            @Nullable String using,
            Map<String, Property> properties)
            implements Definition {}

    /// `DROP ... IF EXISTS` of a kind of object that Capstan lacks.
    record DropAbsent(QualifiedName name) implements Definition {}

    record DropIndex(QualifiedName name, boolean lenient) implements Definition {}
}
