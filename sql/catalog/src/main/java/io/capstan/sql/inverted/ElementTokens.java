package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Objects;

/// The tokens of an array are the keys of its elements that are not NULL.
record ElementTokens() implements Tokenizer {
    @Override
    public List<Bytes> tokens(SqlType type, Object value) {
        return ((ArrayValue) value)
                .elements().stream()
                        .filter(Objects::nonNull)
                        .map(element -> KeyEncoding.encode(type.element(), element))
                        .toList();
    }

    @Override
    public boolean serves(String operator, SqlType keyType, SqlType operandType) {
        return List.of("@>", "<@", "&&", "=").contains(operator) && operandType.is(keyType);
    }

    @Override
    public TokenQuery query(
            String operator,
            SqlType keyType,
            Object operand,
            TokenKeys keys,
            FunctionContext context) {
        List<Bytes> tokens = tokens(keyType, operand);
        return switch (operator) {
            case "&&" -> keys.any(tokens);
            case "<@" -> TokenQuery.anyOf(List.of(keys.any(tokens), keys.withoutTokens()));
            case "=" -> tokens.isEmpty() ? keys.withoutTokens() : keys.all(tokens);
            default -> keys.all(tokens);
        };
    }
}
