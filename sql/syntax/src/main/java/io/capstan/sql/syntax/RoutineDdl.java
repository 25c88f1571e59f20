package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that define and change functions and procedures.
public sealed interface RoutineDdl extends Ddl.Open {
    /// Whether a parameter takes a value, gives one, or both. `TABLE` is a column of RETURNS TABLE.
    enum Mode {
        IN,
        OUT,
        INOUT,
        VARIADIC,
        TABLE;

        public boolean isInput() {
            return this != OUT && this != TABLE;
        }

        public boolean isOutput() {
            return this != IN && this != VARIADIC;
        }
    }

    /// A type's name, or with `%TYPE` that of a column.
    sealed interface TypeReference {}

    /// A type by its name.
    record NamedType(TypeName type) implements TypeReference {}

    /// `relation.column%TYPE`.
    record ColumnType(QualifiedName relation, String column) implements TypeReference {}

    /// The name is empty if there is none.
    record Parameter(
            String name, Mode mode, TypeReference type, @Nullable SourceExpr defaultValue) {}

    /// What the clauses after the signature set.
    enum Property {
        LANGUAGE,
        BODY,
        VOLATILITY,
        STRICT,
        SECURITY_DEFINER,
        LEAKPROOF,
        PARALLEL,
        COST,
        ROWS,
        SETTING
    }

    /// One clause after the signature.
    sealed interface Clause {}

    /// A clause with one value: a word, a number, a text, `true` or `false`.
    record Simple(Property property, String value, int position) implements Clause {}

    /// SET or RESET. `FROM CURRENT` has no values.
    record Setting(Command change, boolean fromCurrent) implements Clause {}

    /// CREATE FUNCTION or CREATE PROCEDURE.
    ///
    /// @param standardBody the text from RETURN or BEGIN ATOMIC on
    record Create(
            SchemaObjectKind kind,
            boolean orReplace,
            QualifiedName name,
            List<Parameter> parameters,
            @Nullable TypeReference result,
            boolean returnsSet,
            List<Clause> clauses,
            @Nullable String standardBody)
            implements RoutineDdl {
        @Override
        public String command() {
            return "CREATE " + kind.keywords();
        }

        @Override
        public QualifiedName created() {
            return name;
        }
    }

    /// ALTER with the clauses that CREATE has.
    record Alter(ObjectName name, List<Clause> clauses) implements RoutineDdl {
        @Override
        public String command() {
            return "ALTER " + name.kind().keywords();
        }
    }
}
