package io.capstan.sql.search.function;

import static io.capstan.sql.search.function.VectorFunctions.vector;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.search.CoverDensityRank;
import io.capstan.sql.search.FrequencyRank;
import io.capstan.sql.search.QueryRewrite;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.search.TsMatch;
import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsQuery.Node;
import io.capstan.sql.type.search.TsQuery.Operator;
import io.capstan.sql.type.search.TsQueryFormat;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The functions and operators that combine, inspect, match and rank a `tsquery`.
final class QueryFunctions {
    /// Of D, C, B and A.
    private static final float[] DEFAULT_WEIGHTS = {0.1f, 0.2f, 0.4f, 1.0f};

    private QueryFunctions() {}

    static void register(FunctionRegistry registry) {
        registry.forTypes("@@", "@@@", "ts_match_vq")
                .scalar(
                        "T(tsvector, tsquery) bool",
                        a -> TsMatch.matches(vector(a, 0), query(a, 1)));
        registry.forTypes("@@", "@@@", "ts_match_qv")
                .scalar(
                        "T(tsquery, tsvector) bool",
                        a -> TsMatch.matches(vector(a, 1), query(a, 0)));
        registry.forTypes("&&", "tsquery_and")
                .scalar("T(tsquery, tsquery) tsquery", a -> combine(a, Operator.AND, 0));
        registry.forTypes("||", "tsquery_or")
                .scalar("T(tsquery, tsquery) tsquery", a -> combine(a, Operator.OR, 0));
        registry.scalar("<->(tsquery, tsquery) tsquery", a -> combine(a, Operator.PHRASE, 1));
        registry.scalar(
                "tsquery_phrase(tsquery, tsquery, int4?) tsquery",
                a -> combine(a, Operator.PHRASE, TsQuery.checkDistance(a.int4Or(2, 1))));
        registry.forTypes("!!", "tsquery_not")
                .scalar("T(tsquery) tsquery", a -> query(a, 0).negated());
        registry.forTypes("@>", "tsq_mcontains")
                .scalar(
                        "T(tsquery, tsquery) bool",
                        a -> words(query(a, 0)).containsAll(words(query(a, 1))));
        registry.forTypes("<@", "tsq_mcontained")
                .scalar(
                        "T(tsquery, tsquery) bool",
                        a -> words(query(a, 1)).containsAll(words(query(a, 0))));
        registry.scalar("numnode(tsquery) int4", a -> (long) query(a, 0).size());
        registry.scalar("querytree(tsquery) text", a -> indexablePart(query(a, 0)));
        registry.scalar(
                "ts_rewrite(tsquery, tsquery, tsquery) tsquery",
                a -> {
                    var rewrite = new QueryRewrite(query(a, 0));
                    rewrite.replace(query(a, 1), query(a, 2));
                    return rewrite.result();
                });
        registerRank(
                registry,
                "ts_rank",
                (a, weights, at) ->
                        new FrequencyRank(weights, vector(a, at), a.context()::checkInterrupt)
                                .rank(query(a, at + 1), a.int4Or(at + 2, 0)));
        registerRank(
                registry,
                "ts_rank_cd",
                (a, weights, at) ->
                        new CoverDensityRank(
                                        weights,
                                        vector(a, at),
                                        query(a, at + 1),
                                        a.context()::checkInterrupt)
                                .rank(a.int4Or(at + 2, 0)));
    }

    /// `at` is the index of the vector among the arguments.
    private interface Ranking {
        float rank(Arguments a, float[] weights, int at);
    }

    private static void registerRank(FunctionRegistry registry, String name, Ranking ranking) {
        registry.scalar(
                name + "(tsvector, tsquery, int4?) float4",
                a -> ranking.rank(a, DEFAULT_WEIGHTS, 0));
        registry.scalar(
                name + "(float4[], tsvector, tsquery, int4?) float4",
                a -> ranking.rank(a, weights(a.array(0)), 1));
    }

    static TsQuery query(Arguments a, int index) {
        return (TsQuery) a.value(index);
    }

    private static TsQuery combine(Arguments a, Operator operator, int distance) {
        return query(a, 0).combine(operator, distance, query(a, 1));
    }

    private static Set<Bytes> words(TsQuery query) {
        return new TreeSet<>(query.terms().stream().map(TsQuery.Term::word).toList());
    }

    /// `T` says that an index cannot narrow the search.
    private static String indexablePart(TsQuery query) {
        if (query.root() == null) return "";
        Node part = withoutNegations(query.root());
        return part == null ? "T" : TsQueryFormat.format(new TsQuery(part));
    }

    private static @Nullable Node withoutNegations(Node node) {
        if (!(node instanceof TsQuery.Pair pair)) return node instanceof TsQuery.Term ? node : null;
        Node left = withoutNegations(pair.left());
        Node right = withoutNegations(pair.right());
        if (left != null && right != null)
            return new TsQuery.Pair(pair.operator(), pair.distance(), left, right);
        return pair.operator() == Operator.OR ? null : left == null ? right : left;
    }

    private static float[] weights(ArrayValue array) {
        if (array.dimensions().size() != 1)
            throw new SqlException(
                    SqlState.ARRAY_SUBSCRIPT_ERROR, "array of weight must be one-dimensional");
        if (array.size() < DEFAULT_WEIGHTS.length)
            throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "array of weight is too short");
        if (array.elements().stream().anyMatch(Objects::isNull))
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "array of weight must not contain nulls");
        float[] weights = DEFAULT_WEIGHTS.clone();
        for (int i = 0; i < weights.length; i++) {
            if (array.elements().get(i) instanceof Float given && given >= 0) weights[i] = given;
            if (weights[i] > 1)
                throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "weight out of range");
        }
        return weights;
    }
}
