package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.DateTimeLiteral;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.plan.SlotAllocator;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.CommonType;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Inserts casts, and gives literals and parameters of unknown type the type that their context
/// asks for.
record Coercions(Namespace namespace, ParameterTypes parameters, SlotAllocator slots) {
    Expression implicit(Operand operand, SqlType type) {
        return operand.type().is(type)
                ? operand.value()
                : convert(operand, type, CastContext.IMPLICIT)
                        .orElseThrow(() -> cannotCast(operand, type));
    }

    List<Expression> implicit(List<Operand> operands, SqlType type) {
        return operands.stream().map(operand -> implicit(operand, type)).toList();
    }

    Expression explicit(Operand operand, SqlType type) {
        return convert(operand, type, CastContext.EXPLICIT)
                .orElseThrow(() -> cannotCast(operand, type));
    }

    /// Converts a value for a column.
    Expression assign(Operand operand, Column column) {
        if (Constant.DEFAULT.equals(operand.value())) {
            return operand.value();
        }
        return convert(operand, column.type(), CastContext.ASSIGNMENT)
                .orElseThrow(
                        () -> cannotAssign("expression", operand, column).at(operand.position()));
    }

    static SqlException cannotAssign(String description, Operand operand, Column column) {
        return new SqlException(
                        SqlState.DATATYPE_MISMATCH,
                        "column \""
                                + column.name()
                                + "\" is of type "
                                + column.type().displayName()
                                + " but "
                                + description
                                + " is of type "
                                + operand.type().displayName())
                .withHint("You will need to rewrite or cast the expression.");
    }

    /// Converts the argument of a construct such as WHERE or LIMIT.
    Expression argumentOf(String construct, Operand operand, SqlType type) {
        Optional<Expression> converted = convert(operand, type, CastContext.ASSIGNMENT);
        if (converted.isPresent()) {
            return converted.get();
        }
        throw new SqlException(
                        SqlState.DATATYPE_MISMATCH,
                        "argument of "
                                + construct
                                + " must be type "
                                + type.displayName()
                                + ", not type "
                                + operand.type().displayName())
                .at(operand.position());
    }

    Expression textIfUnknown(Operand operand) {
        return operand.type().isUnknown() ? implicit(operand, SqlType.TEXT) : operand.value();
    }

    Expression sortable(Operand operand) {
        return comparable(operand, "ordering");
    }

    Expression groupable(Operand operand) {
        return comparable(operand, "equality");
    }

    private Expression comparable(Operand operand, String operator) {
        if (!operand.type().isComparable()) {
            throw new SqlException(
                            SqlState.UNDEFINED_FUNCTION,
                            "could not identify an "
                                    + operator
                                    + " operator for type "
                                    + operand.type().displayName())
                    .at(operand.position());
        }
        return textIfUnknown(operand);
    }

    static SqlType commonType(String construct, List<Operand> operands) {
        return CommonType.of(
                construct, Operand.types(operands), index -> operands.get(index).position());
    }

    List<Expression> arguments(ResolvedCall function, List<Operand> operands) {
        List<Expression> arguments = new ArrayList<>();
        for (int i = 0; i < operands.size(); i++) {
            arguments.add(implicit(operands.get(i), function.argumentTypes().get(i)));
        }
        return List.copyOf(arguments);
    }

    Call operator(String symbol, Operand left, Operand right) {
        ResolvedCall operator = namespace.functions().operator(symbol, left.type(), right.type());
        return new Call(
                operator, arguments(operator, List.of(left, right)), Call.Notation.OPERATOR);
    }

    Call function(String name, Operand... operands) {
        List<Operand> all = List.of(operands);
        ResolvedCall function = namespace.functions().function(name, Operand.types(all));
        return new Call(function, arguments(function, all), Call.Notation.FUNCTION);
    }

    Call prefixOperator(String symbol, Operand operand) {
        ResolvedCall operator = namespace.functions().prefixOperator(symbol, operand.type());
        return new Call(operator, arguments(operator, List.of(operand)), Call.Notation.OPERATOR);
    }

    Optional<Expression> convert(Operand operand, SqlType type, CastContext context) {
        Expression value =
                operand.type().isUnknown() && !type.isUnknown()
                        ? giveType(operand, type)
                        : operand.value();
        if (value.type().is(type) && value.type().typmod() == type.typmod()) {
            return Optional.of(value);
        }
        return Casts.find(value.type(), type, context)
                .map(cast -> new Conversion(value, cast, type, context));
    }

    private Expression giveType(Operand unknown, SqlType type) {
        try {
            if (unknown.value() instanceof Parameter parameter) {
                return parameters.infer(parameter.number(), type.withoutTypmod());
            }
            // Only the fields of an interval change how a literal is read.
            SqlType literalType = type.is(SqlType.INTERVAL) ? type : type.withoutTypmod();
            return unknown.value() instanceof Constant literal
                    ? parse(literal, literalType)
                    : unknown.value();
        } catch (SqlException e) {
            throw e.at(unknown.position());
        }
    }

    /// A literal whose meaning depends on the session, like 'today', is checked now and read again
    /// in each execution, because the plan may be cached.
    private Expression parse(Constant literal, SqlType type) {
        if (!(literal.value() instanceof String text)) {
            return new Constant(null, type);
        }
        Object value = TextFormat.parse(type, text, namespace.typeContext());
        Cast cast = Casts.find(SqlType.UNKNOWN, type, CastContext.IMPLICIT).orElseThrow();
        var constant = new Constant(value, type);
        if (cast.isImmutable()) {
            return constant;
        }
        var reading =
                new CachedExpression(
                        new Conversion(literal, cast, type, CastContext.IMPLICIT),
                        slots.allocate());
        return "DR".indexOf((type.isArray() ? type.element() : type).category()) >= 0
                ? new DateTimeLiteral(reading, constant)
                : reading;
    }

    private static SqlException cannotCast(Operand operand, SqlType type) {
        return new SqlException(
                SqlState.CANNOT_COERCE,
                "cannot cast type " + operand.type().displayName() + " to " + type.displayName());
    }
}
