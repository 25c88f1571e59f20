package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// The only token of a value is its key. That serves equality, for values of any length.
record WholeValueTokens() implements Tokenizer {
    private static final List<SqlType> INTEGERS = List.of(SqlType.INT2, SqlType.INT4, SqlType.INT8);

    @Override
    public List<Bytes> tokens(SqlType type, Object value) {
        return List.of(KeyEncoding.encode(type, value));
    }

    @Override
    public boolean serves(String operator, SqlType keyType, SqlType operandType) {
        return operator.equals("=")
                && (operandType.is(keyType)
                        || (keyType.is(SqlType.VARCHAR) && operandType.is(SqlType.TEXT))
                        || (INTEGERS.contains(keyType) && INTEGERS.contains(operandType)));
    }

    @Override
    public TokenQuery query(
            String operator,
            SqlType keyType,
            Object operand,
            TokenKeys keys,
            FunctionContext context) {
        return keys.any(tokens(keyType, operand));
    }
}
