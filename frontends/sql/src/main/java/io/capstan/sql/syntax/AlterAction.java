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

    /// `SET DATA TYPE type [USING expression]`.
    record SetType(String column, TypeName type, @Nullable Expr using) implements AlterAction {}

    /// ADD GENERATED ... AS IDENTITY.
    record AddIdentity(String column, ColumnDefinition.Identity identity) implements AlterAction {}

    /// RESTART of an identity column.
    record RestartIdentity(String column, SequenceOption restart) implements AlterAction {}

    /// SET GENERATED ALWAYS, or BY DEFAULT.
    record SetGenerated(String column, boolean always) implements AlterAction {}

    /// DROP IDENTITY.
    record DropIdentity(String column, boolean ifExists) implements AlterAction {}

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

    /// ENABLE TRIGGER or DISABLE TRIGGER; null for ALL.
    record SwitchTriggers(@Nullable String name, boolean enabled) implements AlterAction {}

    /// An action that only tunes PostgreSQL, or asks for what holds anyway. The column or index
    /// that it names must exist.
    record WithoutEffect(@Nullable String column, @Nullable String index) implements AlterAction {}
}
