package io.capstan.sql.parser;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TypeDdl;
import io.capstan.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;

/// CREATE DOMAIN and ALTER DOMAIN.
final class DomainGrammar {
    private DomainGrammar() {}

    static Statement create(Tokens in) {
        in.expect("domain");
        QualifiedName name = NameGrammar.qualified(in);
        in.accept("as");
        TypeName base = TypeGrammar.type(in);
        QualifiedName collation = null;
        List<TypeDdl.DomainChange> clauses = new ArrayList<>();
        while (in.at(Token.Kind.WORD)) {
            if (collation == null && in.accept("collate")) collation = NameGrammar.qualified(in);
            else in.add(clauses, clause(in));
        }
        if (clauses.stream().filter(TypeDdl.SetDefault.class::isInstance).count() > 1)
            throw new SqlException(SqlState.SYNTAX_ERROR, "multiple default expressions");
        if (clauses.stream().filter(TypeDdl.SetNotNull.class::isInstance).distinct().count() > 1)
            throw new SqlException(SqlState.SYNTAX_ERROR, "conflicting NULL/NOT NULL constraints");
        return new TypeDdl.CreateDomain(name, base, collation, List.copyOf(clauses));
    }

    /// After the domain's name.
    static Statement alter(Tokens in, QualifiedName name) {
        return new TypeDdl.AlterDomain(name, change(in));
    }

    private static TypeDdl.DomainChange clause(Tokens in) {
        String name = in.accept("constraint") ? NameGrammar.name(in) : null;
        if (ConstraintAttributes.atTiming(in))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "specifying constraint deferrability not supported for domains");
        if (in.acceptPhrase("not", "null")) return new TypeDdl.SetNotNull(true);
        if (in.accept("null")) return new TypeDdl.SetNotNull(false);
        if (in.accept("default")) return new TypeDdl.SetDefault(ExpressionGrammar.restricted(in));
        Expr condition = condition(in);
        if (in.accept("no", "inherit"))
            throw new SqlException(
                    SqlState.INVALID_OBJECT_DEFINITION,
                    "check constraints for domains cannot be marked NO INHERIT");
        return new TypeDdl.AddCheck(name, condition, false);
    }

    private static TypeDdl.DomainChange change(Tokens in) {
        String verb = in.expectAny("set", "drop", "add", "rename", "validate");
        if (verb.equals("add")) {
            String name = in.accept("constraint") ? NameGrammar.name(in) : null;
            return new TypeDdl.AddCheck(name, condition(in), in.accept("not", "valid"));
        }
        boolean set = verb.equals("set");
        if (set || (verb.equals("drop") && !in.at("constraint"))) {
            if (in.accept("default"))
                return new TypeDdl.SetDefault(set ? ExpressionGrammar.expression(in) : null);
            in.expect("not", "null");
            return new TypeDdl.SetNotNull(set);
        }
        in.expect("constraint");
        boolean ifExists = verb.equals("drop") && ObjectGrammar.ifExists(in);
        String name = NameGrammar.name(in);
        if (verb.equals("validate")) return new TypeDdl.ValidateCheck(name);
        if (verb.equals("drop")) {
            var _ = ObjectGrammar.cascade(in);
            return new TypeDdl.DropCheck(name, ifExists);
        }
        in.expect("to");
        return new TypeDdl.RenameCheck(name, NameGrammar.name(in));
    }

    private static Expr condition(Tokens in) {
        String impossible =
                switch (in.syntax()) {
                    case "unique" -> "unique";
                    case "primary" -> "primary key";
                    case "exclude" -> "exclusion";
                    case "references", "foreign" -> "foreign key";
                    default -> null;
                };
        if (impossible != null)
            throw SqlErrors.of(
                    SqlState.SYNTAX_ERROR, "%s constraints not possible for domains", impossible);
        in.expect("check");
        return in.parenthesized(ExpressionGrammar::expression);
    }
}
