package io.capstan.sql.parser;

import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.TableConstraint;
import io.capstan.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Collects the clauses after a column's type, which may come in any order.
final class ColumnClauses {
    private final String table;
    private final String column;
    private final List<TableConstraint> constraints = new ArrayList<>();
    private @Nullable QualifiedName collation;
    private @Nullable Boolean notNull;
    private @Nullable SourceExpr defaultValue;
    private ColumnDefinition.@Nullable Identity identity;
    private @Nullable SourceExpr generated;

    private ColumnClauses(String table, String column) {
        this.table = table;
        this.column = column;
    }

    static ColumnDefinition definition(Tokens in, String table) {
        int position = in.position();
        var clauses = new ColumnClauses(table, NameGrammar.name(in));
        TypeName type = TypeGrammar.type(in);
        if (in.accept("compression")) in.nextIf(in.current().value().matches("default|pglz|lz4"));
        in.refuseAny("a column with", "options");
        return read(in, clauses, type, position);
    }

    /// A column of a partition, which has the type of its parent's column.
    static ColumnDefinition options(Tokens in, String table) {
        int position = in.position();
        var clauses = new ColumnClauses(table, NameGrammar.name(in));
        in.acceptPhrase("with", "options");
        return read(in, clauses, Parser.parseTypeName("unknown"), position);
    }

    private static ColumnDefinition read(
            Tokens in, ColumnClauses clauses, TypeName type, int position) {
        while (in.at(Token.Kind.WORD)) {
            clauses.readClause(in);
        }
        return new ColumnDefinition(
                clauses.column,
                type,
                clauses.collation,
                Objects.equals(clauses.notNull, true),
                clauses.defaultValue,
                clauses.identity,
                clauses.generated,
                List.copyOf(clauses.constraints),
                position);
    }

    /// Reads `GENERATED {ALWAYS | BY DEFAULT} AS` and tells whether it was ALWAYS.
    static boolean generatedAlways(Tokens in) {
        in.expect("generated");
        boolean always = alwaysOrByDefault(in);
        in.expect("as");
        return always;
    }

    static boolean alwaysOrByDefault(Tokens in) {
        boolean always = in.accept("always");
        if (!always) {
            in.expect("by", "default");
        }
        return always;
    }

    static ColumnDefinition.Identity identity(Tokens in, boolean always) {
        in.expect("identity");
        return new ColumnDefinition.Identity(
                always, in.at("(") ? in.parenthesized(SequenceGrammar::options) : List.of());
    }

    private void readClause(Tokens in) {
        int position = in.position();
        if (in.accept("collate")) {
            QualifiedName name = NameGrammar.qualified(in);
            if (collation != null) {
                throw Tokens.error("multiple COLLATE clauses not allowed", position);
            }
            collation = name;
        } else if (ConstraintAttributes.atTiming(in)) {
            throw Tokens.error("misplaced DEFERRABLE clause", position);
        } else {
            readConstraint(in, position);
        }
    }

    private void readConstraint(Tokens in, int position) {
        String name = in.accept("constraint") ? NameGrammar.name(in) : null;
        if (in.acceptPhrase("not", "null")) {
            setNotNull(true, position);
        } else if (in.accept("null")) {
            setNotNull(false, position);
        } else if (in.accept("default")) {
            SourceExpr value = ExpressionGrammar.withText(in, ExpressionGrammar::restricted);
            refuseIf(defaultValue != null, "multiple default values specified", position);
            defaultValue = value;
        } else if (in.at("generated")) {
            readGenerated(in, position);
        } else {
            in.add(constraints, ConstraintGrammar.ofColumn(in, name, column, position));
        }
        refuseIf(
                defaultValue != null && identity != null,
                "both default and identity specified",
                position);
        refuseIf(
                defaultValue != null && generated != null,
                "both default and generation expression specified",
                position);
        refuseIf(
                identity != null && generated != null,
                "both identity and generation expression specified",
                position);
    }

    private void readGenerated(Tokens in, int position) {
        int modePosition = in.following().position();
        boolean always = generatedAlways(in);
        if (in.at("identity")) {
            refuseIf(identity != null, "multiple identity specifications", position);
            identity = identity(in, always);
            setNotNull(true, position);
            return;
        }
        refuseIf(generated != null, "multiple generation clauses specified", position);
        generated = in.parenthesized(ExpressionGrammar::withText);
        in.expect("stored");
        if (!always) {
            throw Tokens.error(
                    "for a generated column, GENERATED ALWAYS must be specified", modePosition);
        }
    }

    private void setNotNull(boolean value, int position) {
        refuseIf(
                notNull != null && notNull != value,
                "conflicting NULL/NOT NULL declarations",
                position);
        notNull = value;
    }

    private void refuseIf(boolean conflict, String problem, int position) {
        if (conflict) {
            throw Tokens.error(
                    problem + " for column \"" + column + "\" of table \"" + table + '"', position);
        }
    }
}
