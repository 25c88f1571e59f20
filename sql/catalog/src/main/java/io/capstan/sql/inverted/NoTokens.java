package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// For geometric values, which have no key. An index on them is accepted, so that schemas load, but
/// it serves no condition. Nor does a vector index, whose entries are of another kind.
record NoTokens() implements Tokenizer {
    @Override
    public List<Bytes> tokens(SqlType type, Object value) {
        return List.of();
    }

    @Override
    public boolean serves(String operator, SqlType keyType, SqlType operandType) {
        return false;
    }

    @Override
    public TokenQuery query(
            String operator,
            SqlType keyType,
            Object operand,
            TokenKeys keys,
            FunctionContext context) {
        return TokenQuery.EVERY_ROW;
    }
}
