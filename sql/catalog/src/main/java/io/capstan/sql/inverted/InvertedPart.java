package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One column or expression of an inverted index.
public record InvertedPart(String indexName, SqlType type, Tokenizer tokenizer, TokenKeys keys) {
    /// `types` are those of the parts.
    public static List<InvertedPart> of(IndexDefinition index, List<SqlType> types) {
        var parts = new ArrayList<InvertedPart>();
        for (IndexDefinition.Part part : index.parts()) {
            int number = parts.size();
            OperatorClasses.requireAccepted(part.operatorClass(), types.get(number));
            parts.add(
                    new InvertedPart(
                            index.name(),
                            types.get(number).base(),
                            OperatorClasses.tokenizer(part.operatorClass()),
                            new TokenKeys(index.storageId(), number)));
        }
        return parts;
    }

    /// The keys of a value's entries, without the key of its row.
    public Set<Bytes> keysOf(Object value) {
        return keys.keys(tokenizer.tokens(type, value));
    }

    /// For `part operator operand`. All these operators are strict.
    public TokenQuery query(String operator, @Nullable Object operand, FunctionContext context) {
        return operand == null
                ? TokenQuery.NO_ROW
                : tokenizer.query(operator, type, operand, keys, context);
    }
}
