package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.extension.LtreeFunctions;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.LabelPath;
import io.capstan.sql.type.LabelQuery;
import io.capstan.sql.type.PathPattern;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// An `ltree` has a token for its whole path, so that a subtree is one range of entries, and one
/// for each label. An array has those of its elements.
record LabelTokens() implements Tokenizer {
    /// For the ancestors of a longer path, all rows are read.
    private static final int MAX_ANCESTORS = 256;

    @Override
    public List<Bytes> tokens(SqlType type, Object value) {
        return LtreeFunctions.each(value).stream()
                .map(LabelPath.class::cast)
                .flatMap(path ->
                        Stream.concat(Stream.of(ofPath(path)), ofLabels(path.labels()).stream()))
                .toList();
    }

    private static Bytes ofPath(LabelPath path) {
        return Bytes.utf8(path.size() == 0 ? "." : "." + path + ".");
    }

    private static List<Bytes> ofLabels(List<String> labels) {
        return labels.stream().map(Bytes::utf8).toList();
    }

    /// Two arrays of paths have the operators of all arrays, which mean something else.
    @Override
    public boolean serves(String operator, SqlType keyType, SqlType operandType) {
        return List.of("=", "@>", "<@", "~", "?", "@").contains(operator)
                && !(keyType.isArray() && operandType.is(keyType));
    }

    @Override
    public TokenQuery query(
            String operator,
            SqlType keyType,
            Object operand,
            TokenKeys keys,
            FunctionContext context) {
        return TokenQuery.anyOf(
                LtreeFunctions.each(operand).stream()
                        .map(each ->
                                switch (operator) {
                                    case "=" -> keys.any(List.of(ofPath((LabelPath) each)));
                                    case "@>" -> ancestors((LabelPath) each, keys);
                                    case "<@" -> descendants((LabelPath) each, keys);
                                    case "@" ->
                                            keys.all(
                                                    ofLabels(((LabelQuery) each).requiredLabels()));
                                    default -> matching((PathPattern) each, keys);
                                })
                        .toList());
    }

    private static TokenQuery ancestors(LabelPath path, TokenKeys keys) {
        return path.size() > MAX_ANCESTORS
                ? TokenQuery.EVERY_ROW
                : keys.any(
                        IntStream.rangeClosed(0, path.size())
                                .mapToObj(size -> ofPath(path.slice(0, size)))
                                .toList());
    }

    /// A key has only the start of a long path. Its last label then narrows the search more.
    private static TokenQuery descendants(LabelPath path, TokenKeys keys) {
        if (path.size() == 0) return TokenQuery.EVERY_ROW;
        Bytes token = ofPath(path);
        return token.length() <= TokenKeys.MAX_TOKEN_BYTES
                ? keys.startingWith(token)
                : keys.all(ofLabels(List.of(path.labels().getLast())));
    }

    private static TokenQuery matching(PathPattern pattern, TokenKeys keys) {
        LabelPath prefix = pattern.prefix();
        List<String> labels = pattern.requiredLabels();
        return TokenQuery.allOf(
                List.of(
                        descendants(prefix, keys),
                        keys.all(ofLabels(labels.subList(prefix.size(), labels.size())))));
    }
}
