package io.capstan.dynamo.request;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.dynamo.expression.ItemCondition;
import io.capstan.dynamo.expression.Operand;
import io.capstan.dynamo.expression.Operator;
import io.capstan.dynamo.expression.Path;
import io.capstan.dynamo.table.KeySchema;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The condition of a query on its keys, as a range of rows.
public final class KeyCondition {
    private record Term(Operator operator, List<Value> values) {}

    private final SortedMap<String, Term> terms = new TreeMap<>();

    /// Refuses what no table would accept.
    public KeyCondition(ItemCondition condition, boolean isLegacy) {
        for (ItemCondition part : condition.conjuncts()) {
            Operator operator =
                    part instanceof ItemCondition.Comparison comparison
                            ? comparison.operator()
                            : null;
            if (operator == null || !isIndexable(operator)) {
                String word =
                        operator != null
                                ? operator.symbol()
                                : part instanceof ItemCondition.Not ? "NOT" : "OR";
                throw ApiException.validation(
                        isLegacy
                                ? "Attempted conditional constraint is not an indexable operation"
                                : "Invalid operator used in KeyConditionExpression: " + word);
            }
            add(operator, ((ItemCondition.Comparison) part).operands());
        }
    }

    public static boolean isIndexable(Operator operator) {
        return operator == Operator.EQ
                || operator.isInequality()
                || operator == Operator.BETWEEN
                || operator == Operator.BEGINS_WITH;
    }

    private void add(Operator operator, List<Operand> operands) {
        if (operands.stream().anyMatch(Operand.Size.class::isInstance))
            throw ApiException.validation(
                    "KeyConditionExpressions cannot contain nested operations");
        long paths = operands.stream().filter(Path.class::isInstance).count();
        if (paths != 1)
            throw invalid(
                    paths == 0
                            ? "No key attribute specified"
                            : "Multiple attribute names used in one condition");
        if (!(operands.getFirst() instanceof Path path)) {
            if (operator == Operator.BETWEEN || operator == Operator.BEGINS_WITH)
                throw invalid(
                        operator.symbol()
                                + " operator must have the key attribute as its first operand");
            add(operator.mirrored(), operands.reversed());
            return;
        }
        if (path.isNested())
            throw ApiException.validation(
                    "KeyConditionExpressions cannot have conditions on nested attributes");
        List<Value> values =
                operands.stream().skip(1).map(each -> ((Operand.Constant) each).value()).toList();
        if (terms.put(path.attribute(), new Term(operator, values)) != null)
            throw ApiException.validation(
                    "KeyConditionExpressions must only contain one condition per key");
    }

    private static ApiException invalid(String reason) {
        return ApiException.validation("Invalid condition in KeyConditionExpression: " + reason);
    }

    /// Null if no key can match.
    public @Nullable KeyRange range(WriteRules rules, @Nullable SecondaryIndex index) {
        KeySchema key = index == null ? rules.key() : index.key();
        Bytes prefix = partition(rules, index);
        List<Term> sortTerms =
                key.sort().stream()
                        .map(attribute -> terms.get(attribute.name()))
                        .takeWhile(Objects::nonNull)
                        .toList();
        if (sortTerms.isEmpty()) return new KeyRange(prefix, prefix.prefixEnd());
        for (Term term : sortTerms.subList(0, sortTerms.size() - 1)) {
            if (term.operator() != Operator.EQ) throw unsupported();
            prefix = prefix.concat(RowKeys.terminated(ordered(term, 0)));
        }
        return range(prefix, sortTerms.getLast(), index != null);
    }

    /// What the keys of the queried partition begin with.
    public Bytes partition(WriteRules rules, @Nullable SecondaryIndex index) {
        KeySchema key = index == null ? rules.key() : index.key();
        checkAttributes(key);
        SortedMap<String, Value> values = new TreeMap<>();
        for (KeySchema.Attribute attribute : key.attributes()) {
            Term term = terms.get(attribute.name());
            if (term == null) break;
            for (Value value : term.values()) {
                if (value.type() != attribute.type())
                    throw ApiException.invalidParameter(
                            "Condition parameter type does not match schema type");
                values.put(attribute.name(), value);
                key.checkSizes(new Item(values));
            }
            if (key.partition().contains(attribute) && term.operator() != Operator.EQ)
                throw unsupported();
        }
        return RowKeys.partition(rules, index, new Item(values));
    }

    /// The terms must name the partition key and a beginning of the sort key.
    private void checkAttributes(KeySchema key) {
        List<String> names = key.names();
        if (terms.isEmpty() || terms.size() > Math.max(2, names.size()))
            throw ApiException.validation("Conditions can be of length 1 or 2 only");
        for (String name :
                names.subList(0, Math.clamp(terms.size(), key.partition().size(), names.size())))
            if (!terms.containsKey(name))
                throw ApiException.validation("Query condition missed key schema element: " + name);
        if (terms.size() > names.size()) throw unsupported();
    }

    private static ApiException unsupported() {
        return ApiException.validation("Query key condition not supported");
    }

    /// In an index more follows the sort key, so there it is terminated.
    private static @Nullable KeyRange range(Bytes prefix, Term term, boolean isOfIndex) {
        IntFunction<Bytes> first =
                i ->
                        prefix.concat(
                                isOfIndex
                                        ? RowKeys.terminated(ordered(term, i))
                                        : ordered(term, i));
        IntFunction<Bytes> behind =
                i -> isOfIndex ? first.apply(i).prefixEnd() : RowKeys.after(first.apply(i));
        Bytes beginning =
                prefix.concat(isOfIndex ? RowKeys.escaped(ordered(term, 0)) : ordered(term, 0));
        return switch (term.operator()) {
            case LT -> between(prefix, first.apply(0));
            case LE -> between(prefix, behind.apply(0));
            case GT -> between(behind.apply(0), prefix.prefixEnd());
            case GE -> between(first.apply(0), prefix.prefixEnd());
            case BEGINS_WITH -> between(beginning, beginning.prefixEnd());
            default -> between(first.apply(0), behind.apply(term.values().size() - 1));
        };
    }

    private static Bytes ordered(Term term, int position) {
        return ((Value.Scalar) term.values().get(position)).ordered();
    }

    private static @Nullable KeyRange between(Bytes from, Bytes until) {
        return from.compareTo(until) < 0 ? new KeyRange(from, until) : null;
    }
}
