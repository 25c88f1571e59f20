package io.capstan.sql.syntax;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A statement that changes the schema.
public sealed interface Ddl extends Statement {
    /// A family of statements that is declared in a file of its own. `ddl.OpenStatements` runs it.
    non-sealed interface Open extends Ddl {
        /// The statement's name, as in its command tag.
        String command();

        /// The name of the object that it creates in a schema, which may be `pg_temp`.
        default @Nullable QualifiedName created() {
            return null;
        }
    }

    /// CREATE TABLE. Constraints written after a column are in that column.
    record CreateTable(
            QualifiedName name,
            boolean ifNotExists,
            Persistence persistence,
            List<ColumnDefinition> columns,
            List<TableConstraint> constraints,
            List<Option> options,
            TableClauses clauses)
            implements Ddl {}

    /// `CREATE TABLE name (columns) AS query [WITH NO DATA]`.
    record CreateTableAs(
            QualifiedName name,
            boolean ifNotExists,
            Persistence persistence,
            List<String> columns,
            List<Option> options,
            Query query,
            boolean withData,
            TableClauses.@Nullable OnCommit onCommit)
            implements Ddl {}

    /// CREATE INDEX. Without USING the method is `btree`.
    record CreateIndex(
            @Nullable String name,
            QualifiedName table,
            boolean unique,
            boolean ifNotExists,
            boolean concurrently,
            String method,
            List<IndexElement> elements,
            List<String> include,
            boolean nullsNotDistinct,
            List<Option> options,
            @Nullable SourceExpr where)
            implements Ddl {}

    /// CREATE VIEW.
    record CreateView(
            QualifiedName name,
            boolean orReplace,
            List<String> columns,
            List<Option> options,
            Query query,
            String queryText)
            implements Ddl {}

    /// CREATE SEQUENCE.
    record CreateSequence(
            QualifiedName name,
            boolean ifNotExists,
            Persistence persistence,
            List<SequenceOption> options)
            implements Ddl {}

    /// CREATE SCHEMA, with the statements that fill it. An empty name stands for that of the owner.
    record CreateSchema(
            String name, boolean ifNotExists, List<Statement> elements, @Nullable RoleName owner)
            implements Ddl {}

    /// CREATE DATABASE.
    record CreateDatabase(String name, List<Option> options) implements Ddl {
        /// The database to copy. PostgreSQL's own two templates are empty.
        public Optional<String> template() {
            return options.stream()
                    .filter(option -> option.name().equals("template"))
                    .findFirst()
                    .map(Option::value)
                    .filter(source -> !source.matches("(?i)template[01]"));
        }
    }

    /// ALTER TABLE, except RENAME TO; and ALTER INDEX with SET or RESET.
    record AlterTable(
            ObjectKind kind, QualifiedName name, boolean ifExists, List<AlterAction> actions)
            implements Ddl {}

    /// ALTER SEQUENCE, except RENAME TO.
    record AlterSequence(QualifiedName name, boolean ifExists, List<SequenceOption> options)
            implements Ddl {}

    /// `ALTER kind name RENAME TO newName`.
    record Rename(ObjectKind kind, QualifiedName name, boolean ifExists, String newName)
            implements Ddl {}

    /// DROP.
    record Drop(
            ObjectKind kind,
            List<QualifiedName> names,
            boolean ifExists,
            boolean cascade,
            boolean concurrently)
            implements Ddl {}

    /// REINDEX. The name of the current database may be empty.
    record Reindex(ObjectKind kind, QualifiedName name, boolean verbose, boolean concurrently)
            implements Ddl {}

    /// TRUNCATE.
    record Truncate(List<QualifiedName> tables, boolean restartIdentity, boolean cascade)
            implements Ddl {}

    /// COMMENT ON; a null text removes the comment.
    record Comment(ObjectKind kind, QualifiedName name, @Nullable String text) implements Ddl {}

    /// COMMENT ON COLUMN.
    record CommentOnColumn(QualifiedName table, String column, @Nullable String text)
            implements Ddl {}

    /// COMMENT ON CONSTRAINT.
    record CommentOnConstraint(QualifiedName table, String constraint, @Nullable String text)
            implements Ddl {}

    /// The kinds of objects that have a name of their own.
    enum ObjectKind {
        TABLE,
        INDEX,
        VIEW,
        MATERIALIZED_VIEW,
        SEQUENCE,
        SCHEMA,
        DATABASE;

        /// As in a statement.
        @Override
        public String toString() {
            return name().replace('_', ' ');
        }
    }

    /// The word between CREATE and TABLE.
    enum Persistence {
        PERMANENT,
        TEMPORARY,
        UNLOGGED
    }
}
