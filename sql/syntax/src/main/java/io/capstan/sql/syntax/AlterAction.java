package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One change of ALTER TABLE.
public sealed interface AlterAction {
    /// ADD COLUMN.
    record AddColumn(ColumnDefinition column, boolean ifNotExists) implements AlterAction {}

    /// DROP COLUMN.
    record DropColumn(String column, boolean ifExists, boolean cascade) implements AlterAction {}

    /// RENAME COLUMN.
    record RenameColumn(String column, String newName) implements AlterAction {}

    /// SET DEFAULT; null for DROP DEFAULT.
    record SetDefault(String column, @Nullable SourceExpr value) implements AlterAction {}

    /// SET NOT NULL or DROP NOT NULL.
    record SetNotNull(String column, boolean notNull) implements AlterAction {}

    /// `OF type`, or NOT OF if there is no type.
    record SetTableType(@Nullable QualifiedName type) implements AlterAction {}

    /// `SET DATA TYPE type [USING expression]`.
    record SetType(
            String column, TypeName type, @Nullable QualifiedName collation, @Nullable Expr using)
            implements AlterAction {}

    /// ADD GENERATED ... AS IDENTITY.
    record AddIdentity(String column, ColumnDefinition.Identity identity) implements AlterAction {}

    /// DROP IDENTITY.
    record DropIdentity(String column, boolean ifExists) implements AlterAction {}

    /// `SET option` of an identity column's sequence.
    record SetIdentityOptions(String column, @Nullable Boolean always, List<SequenceOption> options)
            implements AlterAction {}

    /// DROP EXPRESSION.
    record DropExpression(String column, boolean ifExists) implements AlterAction {}

    /// ALTER CONSTRAINT.
    record AlterConstraint(String name, boolean deferrable, boolean initiallyDeferred)
            implements AlterAction {}

    /// ATTACH PARTITION; without a bound, that of ALTER INDEX.
    record Attach(QualifiedName partition, TableClauses.@Nullable Bound bound)
            implements AlterAction {}

    /// DETACH PARTITION.
    record Detach(QualifiedName partition, boolean concurrently) implements AlterAction {}

    /// INHERIT or NO INHERIT.
    record Inherit(QualifiedName parent, boolean inherits) implements AlterAction {}

    /// SET LOGGED or SET UNLOGGED.
    record SetLogged(boolean logged) implements AlterAction {}

    /// CLUSTER ON; null for SET WITHOUT CLUSTER.
    record ClusterOn(@Nullable String index) implements AlterAction {}

    /// REPLICA IDENTITY, with the letter of `pg_class.relreplident`.
    record ReplicaIdentity(char kind, @Nullable String index) implements AlterAction {}

    /// SET STATISTICS, STORAGE or COMPRESSION of a column.
    record TuneColumn(String column, String setting, String value) implements AlterAction {}

    /// `SET (options)` or `RESET (options)` of a column.
    record ColumnOptions(String column, List<Option> options, boolean reset)
            implements AlterAction {}

    /// ADD CONSTRAINT.
    record AddConstraint(TableConstraint constraint, boolean notValid) implements AlterAction {}

    /// VALIDATE CONSTRAINT.
    record ValidateConstraint(String name) implements AlterAction {}

    /// DROP CONSTRAINT.
    record DropConstraint(String name, boolean ifExists, boolean cascade) implements AlterAction {}

    /// RENAME CONSTRAINT.
    record RenameConstraint(String name, String newName) implements AlterAction {}

    /// `SET (options)`.
    record SetOptions(List<Option> options) implements AlterAction {}

    /// `RESET (options)`.
    record ResetOptions(List<Option> options) implements AlterAction {}

    /// ENABLE TRIGGER or DISABLE TRIGGER.
    ///
    /// @param name null for ALL and USER
    /// @param firing `origin`, `replica`, `always` or `disabled`
    record SwitchTriggers(@Nullable String name, boolean includesForeignKeys, String firing)
            implements AlterAction {}

    /// An action that asks for what holds anyway.
    record WithoutEffect() implements AlterAction {}

    /// ENABLE or DISABLE ROW LEVEL SECURITY, or with `forces` FORCE or NO FORCE.
    record SetRowSecurity(boolean forces, boolean on) implements AlterAction {}

    /// OWNER TO.
    record SetOwner(RoleName owner) implements AlterAction {}
}
