package io.capstan.dynamo.request;

import io.capstan.dynamo.expression.ItemCondition;
import io.capstan.dynamo.expression.Operand;
import io.capstan.dynamo.expression.Operator;
import io.capstan.dynamo.expression.Path;
import io.capstan.dynamo.expression.Update;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.dynamo.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Turns the parameters from before expressions, such as `Expected` and `AttributeUpdates`, into
/// the expressions that mean the same.
final class LegacyParameters {
    private LegacyParameters() {}

    static List<Path> attributesToGet(List<String> names) {
        Set<String> seen = new TreeSet<>();
        for (String name : names)
            if (!seen.add(ValueJson.checkedName(name)))
                throw ApiException.invalidParameter("Duplicate value in attribute name: " + name);
        return names.stream().map(Path::of).toList();
    }

    /// `parameter` is `Expected`, `KeyConditions`, `QueryFilter` or `ScanFilter`.
    static ItemCondition conditions(Input request, String parameter, boolean isDisjunction) {
        Input conditions = request.structure(parameter);
        List<ItemCondition> parts = new ArrayList<>();
        for (String name : conditions.names()) {
            Input condition = conditions.structure(ValueJson.checkedName(name));
            parts.add(
                    parameter.equals("Expected")
                            ? expected(name, condition)
                            : comparison(
                                    name,
                                    condition.text("ComparisonOperator"),
                                    condition.values("AttributeValueList")));
        }
        return isDisjunction && !parts.isEmpty()
                ? new ItemCondition.Any(parts)
                : new ItemCondition.All(parts);
    }

    private static ItemCondition expected(String name, Input expected) {
        boolean hasValue = expected.has("Value");
        if (hasValue && expected.has("AttributeValueList"))
            throw invalid("Value and AttributeValueList cannot be used together", name);
        List<Value> values =
                hasValue
                        ? List.of(ValueJson.value(expected.require("Value")))
                        : expected.values("AttributeValueList");
        if (expected.has("ComparisonOperator")) {
            String operator = expected.text("ComparisonOperator");
            if (expected.has("Exists"))
                throw invalid("Exists and ComparisonOperator cannot be used together", name);
            if (!hasValue && !expected.has("AttributeValueList") && !operator.endsWith("NULL"))
                throw invalid(
                        "Value or AttributeValueList must be used with ComparisonOperator: "
                                + operator,
                        name);
            return comparison(name, operator, values);
        }
        if (expected.has("AttributeValueList"))
            throw invalid("AttributeValueList can only be used with a ComparisonOperator", name);
        boolean mustExist = !expected.has("Exists") || expected.flag("Exists");
        if (mustExist && !hasValue)
            throw invalid(
                    "Value must be provided when Exists is "
                            + (expected.has("Exists") ? "true" : "null"),
                    name);
        if (!mustExist && hasValue)
            throw invalid("Value cannot be used when Exists is false", name);
        return comparison(name, mustExist ? "EQ" : "NULL", values);
    }

    private static ApiException invalid(String rule, String attribute) {
        return ApiException.invalidParameter(rule + " for Attribute: " + attribute);
    }

    private static ItemCondition comparison(String name, String word, List<Value> values) {
        Operator operator =
                switch (word) {
                    case "NULL" -> Operator.NOT_EXISTS;
                    case "NOT_NULL" -> Operator.EXISTS;
                    case "NOT_CONTAINS" -> Operator.CONTAINS;
                    default -> Operator.valueOf(word);
                };
        checkValues(word, operator, values);
        List<Operand> operands = new ArrayList<>(List.of(Path.of(name)));
        values.forEach(value -> operands.add(new Operand.Constant(value)));
        ItemCondition comparison = new ItemCondition.Comparison(operator, operands);
        if (!word.equals("NOT_CONTAINS")) return comparison;
        return new ItemCondition.All(
                List.of(
                        new ItemCondition.Comparison(Operator.EXISTS, Path.of(name)),
                        new ItemCondition.Not(comparison)));
    }

    private static void checkValues(String word, Operator operator, List<Value> values) {
        if (!operator.accepts(values.size() + 1))
            throw ApiException.invalidParameter(
                    "Invalid number of argument(s) for the " + word + " ComparisonOperator");
        for (Value value : values) {
            if (!isValidFor(operator, value.type()))
                throw ApiException.invalidParameter(
                        "ComparisonOperator "
                                + word
                                + " is not valid for "
                                + value.type()
                                + " AttributeValue type");
            if (value.type() != values.getFirst().type())
                throw ApiException.invalidParameter(
                        "AttributeValues inside AttributeValueList must be of same type");
        }
        if (operator == Operator.BETWEEN
                && ((Value.Scalar) values.get(0)).compareTo((Value.Scalar) values.get(1)) > 0)
            throw ApiException.validation(
                    "The BETWEEN condition was provided a range where the lower bound is greater than the upper bound");
    }

    private static boolean isValidFor(Operator operator, ValueType type) {
        return switch (operator) {
            case EQ, NE, EXISTS, NOT_EXISTS, HAS_TYPE -> true;
            case LT, LE, GT, GE, BETWEEN, IN -> type.isOrdered();
            case CONTAINS -> type.isOrdered() || type == ValueType.BOOL || type == ValueType.NULL;
            case BEGINS_WITH -> type == ValueType.S || type == ValueType.B;
        };
    }

    static Update attributeUpdates(Input updates) {
        return new Update(
                updates.names().stream()
                        .map(name ->
                                action(
                                        Path.of(ValueJson.checkedName(name)),
                                        updates.structure(name)))
                        .toList());
    }

    private static Update.Action action(Path path, Input update) {
        String action = update.text("Action", "PUT");
        if (!update.has("Value")) {
            if (action.equals("DELETE")) return Update.Action.remove(path);
            throw ApiException.invalidParameter(
                    "Only DELETE action is allowed when no attribute value is specified");
        }
        Value value = ValueJson.value(update.require("Value"));
        ValueType type = value.type();
        if (action.equals("DELETE") && !type.isSet())
            throw ApiException.invalidParameter(
                    "DELETE action with value is not supported for the type " + type);
        if (action.equals("ADD") && !type.isSet() && type != ValueType.N && type != ValueType.L)
            throw ApiException.invalidParameter("ADD action is not supported for the type " + type);
        return new Update.Action(
                action.equals("PUT") ? Update.Verb.SET : Update.Verb.valueOf(action),
                path,
                new Operand.Constant(value));
    }
}
