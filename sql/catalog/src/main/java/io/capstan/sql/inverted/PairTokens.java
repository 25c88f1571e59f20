package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.Hstore;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// An `hstore` has a token for each pair: a hash of the key, and then the value.
record PairTokens() implements Tokenizer {
    @Override
    public List<Bytes> tokens(SqlType type, Object value) {
        List<Bytes> tokens = new ArrayList<>();
        ((Hstore) value)
                .pairs()
                .forEach((key, text) ->
                        tokens.add(
                                ofKey(key)
                                        .u8(text == null ? 0 : 1)
                                        .raw(Bytes.utf8(text == null ? "" : text))
                                        .take()));
        return tokens;
    }

    private static WireWriter ofKey(String key) {
        return new WireWriter().i64(TokenKeys.hash(0, Bytes.utf8(key)));
    }

    @Override
    public boolean serves(String operator, SqlType keyType, SqlType operandType) {
        return List.of("@>", "?", "?|", "?&").contains(operator);
    }

    @Override
    public TokenQuery query(
            String operator,
            SqlType keyType,
            Object operand,
            TokenKeys keys,
            FunctionContext context) {
        if (operand instanceof Hstore) return keys.all(tokens(keyType, operand));
        List<TokenQuery> wanted = new ArrayList<>();
        for (Object key :
                operand instanceof ArrayValue array ? array.elements() : List.of(operand)) {
            if (key instanceof String text) wanted.add(keys.startingWith(ofKey(text).take()));
        }
        return operator.equals("?&") ? TokenQuery.allOf(wanted) : TokenQuery.anyOf(wanted);
    }
}
