package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.jsonpath.JsonPath;
import io.capstan.sql.type.jsonpath.PathNode;
import io.capstan.sql.type.jsonpath.PathStep;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Finds the [tokens][JsonTokens] that a document needs for `@?` or `@@` to be true: those of the
/// conditions `path == literal`, where the path names its keys.
record PathTokens(TokenKeys keys) {
    /// What is known of the items of a path.
    ///
    /// @param hash that of their keys; empty if these are not known
    /// @param required what the filters on the way need
    private record Items(OptionalLong hash, TokenQuery required) {}

    TokenQuery forExistence(JsonPath path) {
        return items(path.root(), OptionalLong.empty()).required();
    }

    TokenQuery forMatch(JsonPath path) {
        return path.root() instanceof PathNode.Condition condition
                ? required(condition, OptionalLong.empty())
                : TokenQuery.EVERY_ROW;
    }

    /// `current` is the hash of `@`.
    private TokenQuery required(PathNode.Condition condition, OptionalLong current) {
        return switch (condition) {
            case PathNode.Junction(PathNode.Operator operator, var left, var right) -> {
                List<TokenQuery> sides = List.of(required(left, current), required(right, current));
                yield operator == PathNode.Operator.AND
                        ? TokenQuery.allOf(sides)
                        : TokenQuery.anyOf(sides);
            }
            case PathNode.Comparison(PathNode.Operator operator, var left, var right)
                    when operator == PathNode.Operator.EQUAL ->
                    TokenQuery.allOf(
                            List.of(
                                    equality(left, right, current),
                                    equality(right, left, current)));
            case PathNode.Exists(PathNode operand) -> items(operand, current).required();
            case PathNode.Comparison _,
                    PathNode.Not _,
                    PathNode.IsUnknown _,
                    PathNode.LikeRegex _ ->
                    TokenQuery.EVERY_ROW;
        };
    }

    private TokenQuery equality(PathNode path, PathNode other, OptionalLong current) {
        Items items = items(path, current);
        if (items.hash().isEmpty() || !(other instanceof PathNode.Literal(Json value)))
            return items.required();
        return TokenQuery.allOf(
                List.of(
                        items.required(),
                        keys.any(
                                List.of(JsonTokens.scalarToken(items.hash().getAsLong(), value)))));
    }

    private Items items(PathNode node, OptionalLong current) {
        PathNode head = node instanceof PathNode.Chain chain ? chain.head() : node;
        OptionalLong hash =
                head instanceof PathNode.Root
                        ? OptionalLong.of(0)
                        : head instanceof PathNode.Current ? current : OptionalLong.empty();
        var required = new ArrayList<TokenQuery>();
        for (PathStep step :
                node instanceof PathNode.Chain chain ? chain.steps() : List.<PathStep>of()) {
            switch (step) {
                case PathStep.Member(String name) ->
                        hash =
                                hash.isEmpty()
                                        ? hash
                                        : OptionalLong.of(
                                                TokenKeys.hash(hash.getAsLong(), Bytes.utf8(name)));
                case PathStep.Filter(PathNode.Condition condition) ->
                        required.add(required(condition, hash));
                case PathStep.AllElements _, PathStep.Elements _ -> {}
                default -> hash = OptionalLong.empty();
            }
        }
        return new Items(hash, TokenQuery.allOf(required));
    }
}
