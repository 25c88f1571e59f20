package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsVector;
import java.util.List;

/// The tokens of a `tsvector` are its lexemes. Positions and weights are left to the recheck.
record LexemeTokens() implements Tokenizer {
    @Override
    public List<Bytes> tokens(SqlType type, Object value) {
        return ((TsVector) value).lexemes().stream().map(TsVector.Lexeme::word).toList();
    }

    @Override
    public boolean serves(String operator, SqlType keyType, SqlType operandType) {
        return operator.equals("@@") || operator.equals("@@@");
    }

    @Override
    public TokenQuery query(
            String operator,
            SqlType keyType,
            Object operand,
            TokenKeys keys,
            FunctionContext context) {
        TsQuery.Node root = ((TsQuery) operand).root();
        return root == null ? TokenQuery.NO_ROW : query(root, keys);
    }

    private static TokenQuery query(TsQuery.Node node, TokenKeys keys) {
        return switch (node) {
            case TsQuery.Term term ->
                    term.isPrefix()
                            ? keys.startingWith(term.word())
                            : keys.any(List.of(term.word()));
            case TsQuery.Not _ -> TokenQuery.EVERY_ROW;
            case TsQuery.Pair pair -> {
                List<TokenQuery> sides =
                        List.of(query(pair.left(), keys), query(pair.right(), keys));
                yield pair.operator() == TsQuery.Operator.OR
                        ? TokenQuery.anyOf(sides)
                        : TokenQuery.allOf(sides);
            }
        };
    }
}
