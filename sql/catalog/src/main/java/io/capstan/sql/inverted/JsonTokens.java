package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonArray;
import io.capstan.sql.type.json.JsonObject;
import io.capstan.sql.type.jsonpath.JsonPath;
import java.util.ArrayList;
import java.util.List;

/// A `jsonb` document has a token for each scalar: a hash of it and of the keys above it. Arrays on
/// the way do not count. `withKeys` adds a token for each key or string at the top, for `?`.
record JsonTokens(boolean withKeys) implements Tokenizer {
    @Override
    public List<Bytes> tokens(SqlType type, Object value) {
        var tokens = new ArrayList<Bytes>();
        Json document = (Json) value;
        addScalars(document, 0, tokens);
        if (!withKeys) return tokens;
        if (document instanceof JsonObject object)
            object.members().keySet().forEach(key -> tokens.add(keyToken(key)));
        for (Json item : document instanceof JsonArray array ? array.items() : List.of(document)) {
            if (item instanceof Json.Text(String text)) tokens.add(keyToken(text));
        }
        return tokens;
    }

    @Override
    public boolean serves(String operator, SqlType keyType, SqlType operandType) {
        return List.of("@>", "@?", "@@").contains(operator)
                || (withKeys && List.of("?", "?|", "?&").contains(operator));
    }

    @Override
    public TokenQuery query(
            String operator,
            SqlType keyType,
            Object operand,
            TokenKeys keys,
            FunctionContext context) {
        if (operand instanceof JsonPath path)
            return operator.equals("@?")
                    ? new PathTokens(keys).forExistence(path)
                    : new PathTokens(keys).forMatch(path);
        if (operand instanceof Json part) {
            var scalars = new ArrayList<Bytes>();
            addScalars(part, 0, scalars);
            return keys.all(scalars.isEmpty() ? tokens(keyType, part) : scalars);
        }
        var wanted = new ArrayList<Bytes>();
        for (Object key :
                operand instanceof ArrayValue array ? array.elements() : List.of(operand)) {
            if (key instanceof String text) wanted.add(keyToken(text));
        }
        return operator.equals("?&") ? keys.all(wanted) : keys.any(wanted);
    }

    private static void addScalars(Json json, long path, List<Bytes> tokens) {
        switch (json) {
            case JsonObject object ->
                    object.members()
                            .forEach((key, member) ->
                                    addScalars(
                                            member, TokenKeys.hash(path, Bytes.utf8(key)), tokens));
            case JsonArray array -> array.items().forEach(item -> addScalars(item, path, tokens));
            case Json.Null _, Json.Bool _, Json.Numeric _, Json.Text _ ->
                    tokens.add(scalarToken(path, json));
        }
    }

    static Bytes scalarToken(long path, Json scalar) {
        return Bytes.ofLong(TokenKeys.hash(path, KeyEncoding.encode(SqlType.JSONB, scalar)));
    }

    private static Bytes keyToken(String key) {
        return Bytes.utf8("k" + key);
    }
}
