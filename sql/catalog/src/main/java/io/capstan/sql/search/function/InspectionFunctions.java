package io.capstan.sql.search.function;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.SearchConfiguration;
import io.capstan.sql.search.Analyzer;
import io.capstan.sql.search.Dictionary;
import io.capstan.sql.search.DocumentParser;
import io.capstan.sql.search.DocumentParser.Token;
import io.capstan.sql.search.SearchObjects;
import io.capstan.sql.search.TokenKind;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RecordValue;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions that show what the parser, a dictionary and a configuration do with a text.
final class InspectionFunctions {
    private static final String DEBUG_COLUMNS =
            " (alias text, description text, token text, dictionaries regdictionary[], dictionary regdictionary, lexemes text[])";

    private InspectionFunctions() {}

    static void register(FunctionRegistry registry) {
        FunctionRegistry byParser = registry.forTypes("oid", "text");
        byParser.setReturning(
                "ts_token_type(T) (tokid int4, alias text, description text)",
                a -> {
                    requireParser(a.value(0));
                    return Stream.of(TokenKind.values())
                            .map(kind ->
                                    a.record((long) kind.number(), kind.alias(), kind.description))
                            .iterator();
                });
        byParser.setReturning(
                "ts_parse(T, text) (tokid int4, token text)",
                a -> {
                    requireParser(a.value(0));
                    return rows(
                            a,
                            a.text(1),
                            token -> a.record((long) token.kind().number(), token.text()));
                });
        registry.scalar(
                "ts_lexize(regdictionary, text) text[]",
                a ->
                        lexemes(
                                TextSearchFunctions.objects(a)
                                        .instantiate(a.int8(0))
                                        .lexize(a.text(1))));
        registry.stable()
                .setReturning(
                        "ts_debug(regconfig, text)" + DEBUG_COLUMNS,
                        a -> debug(a, a.int8(0), a.text(1)));
        registry.stable()
                .setReturning(
                        "ts_debug(text)" + DEBUG_COLUMNS,
                        a -> debug(a, TextSearchFunctions.defaultConfiguration(a), a.text(0)));
    }

    private static Iterator<RecordValue> debug(Arguments a, long configurationOid, String text) {
        SearchObjects objects = TextSearchFunctions.objects(a);
        SearchConfiguration configuration = objects.requireConfiguration(configurationOid);
        Analyzer analyzer = objects.analyzer(configurationOid, a.context());
        return rows(
                a,
                text,
                token -> {
                    TokenKind kind = token.kind();
                    List<Long> oids =
                            configuration.dictionaries(kind.number()).stream()
                                    .map(Integer::longValue)
                                    .toList();
                    List<Dictionary> dictionaries =
                            analyzer.dictionaries().getOrDefault(kind, List.of());
                    String lexeme = null;
                    int asked = 0;
                    while (lexeme == null && asked < oids.size())
                        lexeme = dictionaries.get(asked++).lexize(token.text());
                    return a.record(
                            kind.alias(),
                            kind.description,
                            token.text(),
                            ArrayValue.of(oids),
                            lexeme == null ? null : oids.get(asked - 1),
                            lexemes(lexeme));
                });
    }

    private static Iterator<RecordValue> rows(
            Arguments a, String text, Function<Token, RecordValue> row) {
        var parser = new DocumentParser(text, a.context()::checkInterrupt);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return parser.hasNext();
            }

            @Override
            public RecordValue next() {
                return row.apply(parser.next());
            }
        };
    }

    private static @Nullable ArrayValue lexemes(@Nullable String lexeme) {
        if (lexeme == null) return null;
        return lexeme.equals(Dictionary.STOP_WORD)
                ? ArrayValue.EMPTY
                : ArrayValue.of(List.of(lexeme));
    }

    private static void requireParser(Object parser) {
        if (parser instanceof Long oid && oid != SearchObjects.PARSER_OID)
            throw SqlErrors.of(
                    SqlState.INTERNAL_ERROR, "cache lookup failed for text search parser %s", oid);
        if (parser instanceof String name && !name.matches("(?i)(pg_catalog\\.)?\"?default\"?"))
            throw SqlErrors.of(
                    SqlState.UNDEFINED_OBJECT, "text search parser \"%s\" does not exist", name);
    }
}
