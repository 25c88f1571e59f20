package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// Splits the values of one part of an inverted index into tokens, and tells which tokens a row
/// must have to satisfy a condition.
///
/// Invariants
/// 1. The tokens of a value are stored: never change them.
/// 2. Every row that satisfies a condition satisfies its [query][#query]. Others may too, since the
///    condition is checked again on the row.
public interface Tokenizer {
    /// May repeat tokens.
    List<Bytes> tokens(SqlType type, Object value);

    /// Whether it serves `key operator operand`.
    boolean serves(String operator, SqlType keyType, SqlType operandType);

    TokenQuery query(
            String operator,
            SqlType keyType,
            Object operand,
            TokenKeys keys,
            FunctionContext context);
}
