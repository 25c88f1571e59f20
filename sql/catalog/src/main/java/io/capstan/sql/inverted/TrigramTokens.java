package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.search.SearchSession;
import io.capstan.sql.search.Similarity;
import io.capstan.sql.search.Trigrams;
import io.capstan.sql.type.SqlType;
import java.util.Comparator;
import java.util.List;

/// The tokens of a text are its [Trigrams].
record TrigramTokens() implements Tokenizer {
    @Override
    public List<Bytes> tokens(SqlType type, Object value) {
        return tokens(Trigrams.of((String) value));
    }

    @Override
    public boolean serves(String operator, SqlType keyType, SqlType operandType) {
        // A collation may call texts equal whose trigrams differ.
        if (operator.equals("=") && keyType.collation() != null && !keyType.collation().isDefault())
            return false;
        return operandType.is(SqlType.TEXT)
                && List.of("~~", "~~*", "=", "%", "%>", "%>>").contains(operator);
    }

    @Override
    public TokenQuery query(
            String operator,
            SqlType keyType,
            Object operand,
            TokenKeys keys,
            FunctionContext context) {
        String text = (String) operand;
        if (operator.startsWith("~~")) return keys.all(tokens(Trigrams.ofLikePattern(text)));
        List<Bytes> tokens = tokens(keyType, text).stream().distinct().toList();
        if (operator.equals("=")) return keys.all(tokens);
        double threshold =
                Similarity.ofOperator(operator).threshold(context.service(SearchSession.class));
        if (threshold <= 0) return TokenQuery.EVERY_ROW;
        // A similar text has at least this share of the trigrams, so it cannot lack all of the
        // others
        // and one more. Those with padding are the most frequent, and are left out first.
        int needed = Math.max(1, (int) Math.ceil(threshold * tokens.size() - 1e-3));
        return keys.any(
                tokens.stream()
                        .sorted(Comparator.reverseOrder())
                        .limit(Math.max(0, tokens.size() - needed + 1))
                        .toList());
    }

    private static List<Bytes> tokens(List<Trigrams.Trigram> trigrams) {
        return trigrams.stream().map(trigram -> Bytes.utf8(trigram.text())).toList();
    }
}
