package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.AggregateDdl;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.RoutineDdl;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;

/// CREATE AGGREGATE and CREATE OPERATOR, and the name of an operator in other statements.
final class AggregateGrammar {
    private AggregateGrammar() {}

    static Statement aggregate(Tokens in, boolean orReplace) {
        in.expect("aggregate");
        QualifiedName name = RoutineGrammar.name(in);
        in.expect("(");
        List<RoutineDdl.Parameter> parameters = null;
        if (!in.following().syntax().equals("=")) {
            parameters =
                    in.accept("*") || in.at("order")
                            ? List.of()
                            : in.list(RoutineGrammar::parameter);
            in.refuse("order", "defining an ordered-set aggregate");
            in.expect(")", "(");
        }
        List<AggregateDdl.Item> items = in.list(AggregateGrammar::item);
        in.expect(")");
        return new AggregateDdl.CreateAggregate(orReplace, name, parameters, items);
    }

    static Statement operator(Tokens in) {
        in.expect("operator");
        return new AggregateDdl.CreateOperator(
                operatorName(in), in.parenthesizedList(AggregateGrammar::item));
    }

    private static QualifiedName operatorName(Tokens in) {
        if (!in.following().syntax().equals(".")) in.refuseAny("OPERATOR", "class", "family");
        int position = in.position();
        String schema = in.current().isName() ? in.next().value() : null;
        if (schema != null) in.expect(".");
        return new QualifiedName(null, schema, in.nextIf(atOperator(in)).value(), position);
    }

    private static boolean atOperator(Tokens in) {
        return in.at(Token.Kind.OPERATOR)
                || in.atAny("+", "-", "*", "/", "%", "^", "<", ">", "=", "<=", ">=", "<>");
    }

    /// `op (left, right)`, where NONE stands for the left operand of a prefix operator.
    static ObjectName existingOperator(Tokens in) {
        QualifiedName name = operatorName(in);
        in.expect("(");
        List<TypeName> operands = new ArrayList<>();
        if (!in.accept("none")) operands.add(TypeGrammar.type(in));
        if (in.at(")"))
            throw Tokens.error("missing argument", in.position())
                    .withHint("Use NONE to denote the missing argument of a unary operator.");
        in.expect(",");
        if (in.at("none"))
            throw new SqlException(SqlState.SYNTAX_ERROR, "postfix operators are not supported");
        operands.add(TypeGrammar.type(in));
        in.expect(")");
        return new ObjectName(SchemaObjectKind.OPERATOR, name, operands, null);
    }

    private static AggregateDdl.Item item(Tokens in) {
        String name = NameGrammar.label(in);
        if (!in.accept("=")) return new AggregateDdl.Item(name, null, null);
        if (in.at(Token.Kind.STRING) || in.atAny("true", "false", "on"))
            return new AggregateDdl.Item(name, null, in.next().value());
        if (in.current().isNumber() || (atOperator(in) && in.following().isNumber()))
            return new AggregateDdl.Item(name, null, LiteralGrammar.signedNumber(in));
        if (atOperator(in)) return new AggregateDdl.Item(name, null, in.next().value());
        if (in.accept("operator", "(")) {
            String symbol = operatorName(in).name();
            in.expect(")");
            return new AggregateDdl.Item(name, null, symbol);
        }
        return new AggregateDdl.Item(name, TypeGrammar.type(in), null);
    }
}
