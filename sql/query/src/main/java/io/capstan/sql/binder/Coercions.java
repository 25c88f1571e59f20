package io.capstan.sql.binder;

import io.capstan.sql.binder.compat.LogPositions;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.DateTimeLiteral;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.plan.SlotAllocator;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.CommonType;
import io.capstan.sql.type.CompositeType;
import io.capstan.sql.type.CompositeValues;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Inserts casts, and gives literals and parameters of unknown type the type that their context
/// asks for.
public record Coercions(
        Namespace namespace, ParameterTypes parameters, SlotAllocator slots, TypeUses typeUses) {
    Expression implicit(Operand operand, SqlType type) {
        return operand.type().is(type) && Objects.equals(operand.type().domain(), type.domain())
                ? collated(operand.value(), type)
                : convert(operand, type, CastContext.IMPLICIT)
                        .orElseThrow(() -> cannotCast(operand, type));
    }

    List<Expression> implicit(List<Operand> operands, SqlType type) {
        return operands.stream().map(operand -> implicit(operand, type)).toList();
    }

    /// Whatever sorts, hashes or looks up a value takes the collation from the value's type.
    private static Expression collated(Expression value, SqlType type) {
        if (Objects.equals(value.type().collation(), type.collation())) return value;
        if (value instanceof Parameter parameter)
            return new Parameter(parameter.number(), value.type().withCollation(type.collation()));
        return value instanceof Constant constant
                ? new Constant(constant.value(), value.type().withCollation(type.collation()))
                : Conversion.collating(value, type.collation(), CastContext.IMPLICIT);
    }

    /// A cast keeps the collation of its operand, unless it is to a domain with one of its own.
    public Expression explicit(Operand operand, SqlType type) {
        return convert(
                        operand,
                        type.collation() == null || type.collation().isDefault()
                                ? namespace.collated(type.withCollation(operand.type().collation()))
                                : type,
                        CastContext.EXPLICIT)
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
        return withCollation(
                operand.type().isUnknown() ? implicit(operand, SqlType.TEXT) : operand.value());
    }

    /// Text without a collation gets that of the database.
    Expression withCollation(Expression value) {
        return collated(value, namespace.collated(value.type()));
    }

    Expression sortable(Operand operand) {
        return comparable(operand, "ordering");
    }

    Expression groupable(Operand operand) {
        return comparable(operand, "equality");
    }

    private Expression comparable(Operand operand, String operator) {
        Collation collation = operand.type().collation();
        if (collation != null && collation.isConflict())
            throw collation.mismatch().at(operand.position());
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

    SqlType commonType(String construct, List<Operand> operands) {
        List<SqlType> types = Operand.types(operands);
        SqlType common = CommonType.of(construct, types, index -> operands.get(index).position());
        return common.isArray() && !namespace.functions().ignoresDomains()
                ? CommonType.withDomainOfElements(common, types)
                : common;
    }

    List<Expression> arguments(ResolvedCall function, List<Operand> operands) {
        List<Expression> arguments = new ArrayList<>();
        for (int i = 0; i < operands.size(); i++) {
            arguments.add(implicit(operands.get(i), function.argumentTypes().get(i)));
        }
        return List.copyOf(arguments);
    }

    /// A view finds its operators in its own names.
    Coercions in(Namespace names) {
        return names.equals(namespace) ? this : new Coercions(names, parameters, slots, typeUses);
    }

    Call operator(String symbol, Operand left, Operand right) {
        List<Operand> both = new LogPositions(this).forOperator(symbol, left, right);
        ResolvedCall operator =
                namespace
                        .functions()
                        .operator(symbol, both.getFirst().type(), both.getLast().type());
        typeUses.noteCall(operator);
        return new Call(operator, arguments(operator, both), Call.Notation.OPERATOR);
    }

    Call function(String name, Operand... operands) {
        List<Operand> all = List.of(operands);
        ResolvedCall function = namespace.functions().function(name, Operand.types(all));
        return new Call(function, arguments(function, all), Call.Notation.FUNCTION);
    }

    Call prefixOperator(String symbol, Operand operand) {
        ResolvedCall operator = namespace.functions().prefixOperator(symbol, operand.type());
        typeUses.noteCall(operator);
        return new Call(operator, arguments(operator, List.of(operand)), Call.Notation.OPERATOR);
    }

    Optional<Expression> convert(Operand operand, SqlType type, CastContext context) {
        Expression value =
                type.isUnknown()
                        ? operand.value()
                        : operand.type().isUnknown()
                                ? giveType(operand, type)
                                : withFieldsOf(type.base(), operand, context);
        if (value.type().is(type)
                && value.type().typmod() == type.typmod()
                && Objects.equals(value.type().domain(), type.domain())) {
            return Optional.of(context == CastContext.ASSIGNMENT ? value : collated(value, type));
        }
        return Casts.find(value.type(), type, context)
                .map(cast -> new Conversion(value, cast, type, context));
    }

    /// A row constructor or a whole row becomes any composite type to which its fields convert.
    private Expression withFieldsOf(SqlType type, Operand operand, CastContext context) {
        if (!(operand.value() instanceof Composite.NewRow row)
                || !(type.definition() instanceof CompositeType)
                || type.isArray()
                || row.type().is(type)
                || (row.type().definition() != null && context == CastContext.IMPLICIT))
            return operand.value();
        try {
            CompositeValues.requireFieldCount(row.operands().size(), type);
            List<Expression> fields = new ArrayList<>();
            for (Expression field : row.operands())
                fields.add(field(operand.with(field), type, fields.size(), context));
            typeUses.noteRow(operand.position(), type);
            return row.as(fields, type, context == CastContext.IMPLICIT);
        } catch (SqlException e) {
            throw e.at(operand.position());
        }
    }

    /// The constructor has made text of its literals and parameters, before their type was known.
    private Expression field(Operand field, SqlType row, int index, CastContext context) {
        Operand original =
                field.value() instanceof Constant literal && literal.type().is(SqlType.TEXT)
                        ? field.with(new Constant(literal.value(), SqlType.UNKNOWN))
                        : field;
        boolean isTextParameter =
                field.value() instanceof Parameter && field.type().is(SqlType.TEXT);
        return convert(
                        original,
                        row.fields().get(index).type(),
                        isTextParameter ? CastContext.EXPLICIT : context)
                .orElseThrow(() -> CompositeValues.cannotCastField(field.type(), row, index));
    }

    private Expression giveType(Operand unknown, SqlType type) {
        try {
            if (unknown.value() instanceof Parameter parameter) {
                return parameters.infer(
                        parameter.number(), type.withoutTypmod().withCollation(null));
            }
            // Only the fields of an interval change how a literal is read.
            SqlType literalType =
                    type.is(SqlType.INTERVAL) ? type.base() : type.base().withoutTypmod();
            return unknown.value() instanceof Constant literal
                    ? parse(literal, literalType, unknown.position())
                    : unknown.value();
        } catch (SqlException e) {
            throw e.at(unknown.position());
        }
    }

    /// A literal whose meaning depends on the session, like 'today', is checked now and read again
    /// in each execution, because the plan may be cached.
    private Expression parse(Constant literal, SqlType type, int position) {
        if (!(literal.value() instanceof String text)) {
            return new Constant(null, type);
        }
        if (SearchLiterals.serves(type)) {
            var name =
                    new Constant(
                            new SearchLiterals(namespace, typeUses).canonical(text, type),
                            SqlType.UNKNOWN);
            Cast lookup = Casts.find(SqlType.UNKNOWN, type, CastContext.IMPLICIT).orElseThrow();
            return new CachedExpression(
                    new Conversion(name, lookup, type, CastContext.IMPLICIT), slots.allocate());
        }
        // After a rename, stored text is bound with names that the session has no longer.
        Optional<Relation> named = relationNamed(text, type, namespace);
        named.ifPresent(relation -> typeUses.noteObject(relation.oid()));
        Object value =
                named.<Object>map(relation -> Integer.toUnsignedLong(relation.oid()))
                        .orElseGet(() -> TextFormat.parse(type, text, namespace.typeContext()));
        Cast cast = Casts.find(SqlType.UNKNOWN, type, CastContext.IMPLICIT).orElseThrow();
        var constant = new Constant(value, type);
        typeUses.noteLiteral(position, text, value, type);
        if (value instanceof Long oid) noteNamedObject(text, type, oid);
        if (cast.isImmutable() || type.kind() == TypeKind.ENUM) {
            return constant;
        }
        // The reader of a view has a search path of its own.
        Constant source =
                named.filter(_ -> namespace.viewOid() != 0)
                        .map(relation ->
                                new Constant(
                                        Identifiers.quote(relation.schema())
                                                + "."
                                                + Identifiers.quote(relation.name()),
                                        SqlType.UNKNOWN))
                        .orElse(literal);
        var reading =
                new CachedExpression(
                        new Conversion(source, cast, type, CastContext.IMPLICIT), slots.allocate());
        return "DR".indexOf((type.isArray() ? type.element() : type).category()) >= 0
                ? new DateTimeLiteral(reading, constant)
                : reading;
    }

    /// Notes the user's type or routine that a literal names.
    private void noteNamedObject(String text, SqlType type, long oid) {
        boolean isRoutine = type.kind() == TypeKind.REGPROC || type.kind() == TypeKind.REGPROCEDURE;
        if ((!isRoutine && type.kind() != TypeKind.REGTYPE)
                || oid < SqlCatalog.FIRST_USER_OID
                || text.matches("\\d+")) return;
        if (isRoutine) {
            QualifiedName name =
                    Parser.parseQualifiedName(
                            type.kind() == TypeKind.REGPROC
                                    ? text
                                    : text.substring(0, text.indexOf('(')));
            if (!namespace.routines(name.schema(), name.name()).isEmpty())
                typeUses.noteObject((int) oid);
            return;
        }
        TypeName written = Parser.parseTypeName(text);
        namespace
                .type(written.name().schema(), written.name().name())
                .map(found -> written.array() ? found.array() : found)
                .ifPresent(found -> typeUses.noteObject(SchemaObject.Dependency.on(found).oid()));
    }

    /// What a literal of `regclass` names, unless that is an index.
    static Optional<Relation> relationNamed(String text, SqlType type, Namespace names) {
        if (!type.is(SqlType.REGCLASS) || text.matches("\\d+|-")) return Optional.empty();
        QualifiedName name = Parser.parseQualifiedName(text);
        return name.database() == null
                ? names.relation(name.schema(), name.name())
                : Optional.empty();
    }

    private static SqlException cannotCast(Operand operand, SqlType type) {
        return new SqlException(
                SqlState.CANNOT_COERCE,
                "cannot cast type " + operand.type().displayName() + " to " + type.displayName());
    }
}
