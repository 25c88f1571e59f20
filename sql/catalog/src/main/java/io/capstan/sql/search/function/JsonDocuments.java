package io.capstan.sql.search.function;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonArray;
import io.capstan.sql.type.json.JsonObject;
import io.capstan.sql.type.json.JsonParser;
import io.capstan.sql.type.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/// Finds and replaces the pieces of text in a JSON document. It works on the document's text, which
/// for `json` keeps the order and the repetitions of keys.
final class JsonDocuments {
    static final List<String> STRINGS = List.of("string");

    private static final List<String> KINDS = List.of("string", "numeric", "boolean", "key");
    private static final String KINDS_HINT =
            "Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and \"all\".";

    /// Receives the tokens of a document, with strings unquoted.
    private interface Visitor {
        void token(String kind, String text);
    }

    private JsonDocuments() {}

    /// The keys and values of these kinds, in their order.
    static List<String> pieces(String json, List<String> kinds) {
        var pieces = new ArrayList<String>();
        scan(
                json,
                (kind, text) -> {
                    if (kinds.contains(kind)) pieces.add(text);
                });
        return pieces;
    }

    /// The document without white space, and with `change` applied to each string value.
    static String mapStrings(String json, UnaryOperator<String> change) {
        var out = new StringBuilder();
        scan(
                json,
                (kind, text) ->
                        out.append(
                                switch (kind) {
                                    case "string" -> JsonText.quote(change.apply(text));
                                    case "key" -> JsonText.quote(text);
                                    default -> text;
                                }));
        return out.toString();
    }

    /// Reads the last argument of `json_to_tsvector`.
    static List<String> kinds(Json filter) {
        if (filter instanceof JsonObject)
            throw invalid("wrong flag type, only arrays and scalars are allowed");
        var kinds = new ArrayList<String>();
        for (Json item : filter instanceof JsonArray array ? array.items() : List.of(filter)) {
            if (!item.isScalar())
                throw new SqlException(SqlState.INTERNAL_ERROR, "unexpected end of flag array");
            if (!(item instanceof Json.Text(String flag)))
                throw invalid("flag array element is not a string").withHint(KINDS_HINT);
            String kind = flag.toLowerCase(Locale.ROOT);
            if (!kind.equals("all") && !KINDS.contains(kind))
                throw invalid("wrong flag in flag array: \"" + flag + '"').withHint(KINDS_HINT);
            kinds.addAll(kind.equals("all") ? KINDS : List.of(kind));
        }
        return kinds;
    }

    /// The document must be valid.
    private static void scan(String json, Visitor visitor) {
        for (int at = skipSpace(json, 0), end; at < json.length(); at = skipSpace(json, end)) {
            char first = json.charAt(at);
            end = at + 1;
            if (first == '"') {
                while (json.charAt(end) != '"') end += json.charAt(end) == '\\' ? 2 : 1;
                String text = ((Json.Text) JsonParser.parse(json.substring(at, ++end))).value();
                visitor.token(json.startsWith(":", skipSpace(json, end)) ? "key" : "string", text);
            } else if ("{}[]:,".indexOf(first) >= 0) {
                visitor.token("punctuation", String.valueOf(first));
            } else {
                while (end < json.length()
                        && json.charAt(end) > ' '
                        && "}],".indexOf(json.charAt(end)) < 0) end++;
                visitor.token(
                        first == 'n'
                                ? "null"
                                : first == 't' || first == 'f' ? "boolean" : "numeric",
                        json.substring(at, end));
            }
        }
    }

    private static int skipSpace(String json, int from) {
        int at = from;
        while (at < json.length() && json.charAt(at) <= ' ') at++;
        return at;
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
