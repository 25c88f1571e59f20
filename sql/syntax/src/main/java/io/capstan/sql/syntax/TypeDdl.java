package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that create and change enums, domains and composite types.
public sealed interface TypeDdl extends Ddl.Open {
    /// The type's name.
    QualifiedName name();

    @Override
    default String command() {
        return switch (this) {
            case CreateEnum _, CreateComposite _ -> "CREATE TYPE";
            case AddLabel _, RenameLabel _, AlterComposite _ -> "ALTER TYPE";
            case CreateDomain _ -> "CREATE DOMAIN";
            case AlterDomain _ -> "ALTER DOMAIN";
            case CommentOnCheck _ -> "COMMENT";
        };
    }

    @Override
    default @Nullable QualifiedName created() {
        return command().startsWith("CREATE") ? name() : null;
    }

    /// `CREATE TYPE name AS ENUM`.
    record CreateEnum(QualifiedName name, List<String> labels) implements TypeDdl {}

    /// `ALTER TYPE name ADD VALUE`. Without a neighbor, the label goes to the end.
    record AddLabel(
            QualifiedName name,
            String label,
            boolean ifNotExists,
            @Nullable String neighbor,
            boolean before)
            implements TypeDdl {}

    /// `ALTER TYPE name RENAME VALUE`.
    record RenameLabel(QualifiedName name, String label, String newLabel) implements TypeDdl {}

    /// CREATE DOMAIN. Its default and constraints are like changes of the new domain.
    record CreateDomain(
            QualifiedName name,
            TypeName base,
            @Nullable QualifiedName collation,
            List<DomainChange> clauses)
            implements TypeDdl {}

    /// ALTER DOMAIN.
    record AlterDomain(QualifiedName name, DomainChange change) implements TypeDdl {}

    /// `COMMENT ON CONSTRAINT check ON DOMAIN name`.
    record CommentOnCheck(QualifiedName name, String check, @Nullable String text)
            implements TypeDdl {}

    /// `CREATE TYPE name AS (attributes)`.
    record CreateComposite(QualifiedName name, List<Attribute> attributes) implements TypeDdl {}

    /// ALTER TYPE with changes of attributes. `cascade` extends them to the tables of this type.
    record AlterComposite(QualifiedName name, List<AttributeChange> changes, boolean cascade)
            implements TypeDdl {}

    /// One field of a composite type.
    record Attribute(String name, TypeName type, @Nullable QualifiedName collation) {}

    /// What ALTER DOMAIN can do.
    sealed interface DomainChange {}

    /// SET DEFAULT, or DROP DEFAULT if there is no value.
    record SetDefault(@Nullable Expr value) implements DomainChange {}

    /// SET NOT NULL or DROP NOT NULL.
    record SetNotNull(boolean notNull) implements DomainChange {}

    /// `ADD [CONSTRAINT name] CHECK`.
    record AddCheck(@Nullable String name, Expr condition, boolean notValid)
            implements DomainChange {}

    /// DROP CONSTRAINT.
    record DropCheck(String name, boolean ifExists) implements DomainChange {}

    /// RENAME CONSTRAINT.
    record RenameCheck(String name, String newName) implements DomainChange {}

    /// VALIDATE CONSTRAINT.
    record ValidateCheck(String name) implements DomainChange {}

    /// What ALTER TYPE can do to a composite type.
    sealed interface AttributeChange {}

    /// ADD ATTRIBUTE.
    record AddAttribute(Attribute attribute) implements AttributeChange {}

    /// DROP ATTRIBUTE.
    record DropAttribute(String name, boolean ifExists) implements AttributeChange {}

    /// `ALTER ATTRIBUTE name TYPE`.
    record SetAttributeType(Attribute attribute) implements AttributeChange {}

    /// RENAME ATTRIBUTE.
    record RenameAttribute(String name, String newName) implements AttributeChange {}
}
