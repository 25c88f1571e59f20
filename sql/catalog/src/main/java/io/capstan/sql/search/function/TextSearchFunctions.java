package io.capstan.sql.search.function;

import static io.capstan.sql.search.function.QueryFunctions.query;

import io.capstan.sql.error.Notice;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.search.Analyzer;
import io.capstan.sql.search.Headline;
import io.capstan.sql.search.HeadlineOptions;
import io.capstan.sql.search.SearchObjects;
import io.capstan.sql.search.SearchSession;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonParser;
import io.capstan.sql.type.search.TsMatch;
import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsQuery.Operator;
import io.capstan.sql.type.search.TsQueryParser;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The functions of text search (PostgreSQL's manual, 9.13). Those in this file parse text. Each is
/// immutable with a configuration as its first argument, and stable with the session's default.
public final class TextSearchFunctions {
    /// `at` is the index of the first argument after the configuration.
    private interface Body {
        Object apply(Analyzer analyzer, Arguments a, int at);
    }

    /// One of the syntaxes of [TsQueryParser].
    private interface Syntax {
        TsQuery parse(String text, TsQueryParser.Words words, Consumer<Notice> notices);
    }

    private TextSearchFunctions() {}

    public static void register(FunctionRegistry registry) {
        VectorFunctions.register(registry);
        QueryFunctions.register(registry);
        InspectionFunctions.register(registry);
        add(
                registry,
                "to_tsvector(text) tsvector",
                (analyzer, a, at) -> analyzer.vector(a.text(at)));
        addQuery(registry, "to_tsquery", TsQueryParser::parse, Operator.PHRASE);
        addQuery(registry, "plainto_tsquery", TsQueryParser::plain, Operator.AND);
        addQuery(registry, "phraseto_tsquery", TsQueryParser::plain, Operator.PHRASE);
        addQuery(registry, "websearch_to_tsquery", TsQueryParser::web, Operator.PHRASE);
        add(
                registry,
                "ts_headline(text, tsquery, text?) text",
                (analyzer, a, at) -> headlines(analyzer, a, at).apply(a.text(at)));
        registerJson(registry.forTypes("json", "jsonb"));
        FunctionRegistry stable = registry.stable();
        stable.scalar(
                "get_current_ts_config() regconfig", TextSearchFunctions::defaultConfiguration);
        stable.forTypes("@@", "ts_match_tq")
                .scalar(
                        "T(text, tsquery) bool",
                        a -> TsMatch.matches(defaultAnalyzer(a).vector(a.text(0)), query(a, 1)));
        stable.forTypes("@@", "ts_match_tt")
                .scalar(
                        "T(text, text) bool",
                        a -> {
                            Analyzer analyzer = defaultAnalyzer(a);
                            TsQuery query =
                                    TsQueryParser.plain(
                                            a.text(1),
                                            analyzer.queryWords(Operator.AND),
                                            a.context()::notice);
                            return TsMatch.matches(analyzer.vector(a.text(0)), query);
                        });
    }

    /// Those that need a session, or that PostgreSQL has only in extensions.
    public static void registerForSessions(FunctionRegistry registry) {
        TableFunctions.register(registry.volatileResult());
        ExtensionFunctions.register(registry);
    }

    private static void registerJson(FunctionRegistry registry) {
        add(
                registry,
                "to_tsvector(T) tsvector",
                (analyzer, a, at) ->
                        analyzer.vector(
                                JsonDocuments.pieces(a.formatted(at), JsonDocuments.STRINGS), 1));
        add(
                registry,
                "T_to_tsvector(T, jsonb) tsvector",
                (analyzer, a, at) ->
                        analyzer.vector(
                                JsonDocuments.pieces(
                                        a.formatted(at), JsonDocuments.kinds(a.jsonb(at + 1))),
                                1));
        add(
                registry,
                "ts_headline(T, tsquery, text?) T",
                (analyzer, a, at) -> {
                    String marked =
                            JsonDocuments.mapStrings(a.formatted(at), headlines(analyzer, a, at));
                    return a.value(at) instanceof Json ? JsonParser.parse(marked) : marked;
                });
    }

    private static void add(FunctionRegistry registry, String signature, Body body) {
        registry.scalar(
                signature.replace("(", "(regconfig, "),
                a -> body.apply(objects(a).analyzer(a.int8(0), a.context()), a, 1));
        registry.stable().scalar(signature, a -> body.apply(defaultAnalyzer(a), a, 0));
    }

    private static void addQuery(
            FunctionRegistry registry, String name, Syntax syntax, Operator betweenWords) {
        add(
                registry,
                name + "(text) tsquery",
                (analyzer, a, at) ->
                        syntax.parse(
                                a.text(at),
                                analyzer.queryWords(betweenWords),
                                a.context()::notice));
    }

    private static UnaryOperator<String> headlines(Analyzer analyzer, Arguments a, int at) {
        HeadlineOptions options = HeadlineOptions.parse(a.textOr(at + 2, ""));
        return text -> Headline.of(analyzer, text, query(a, at + 1), options);
    }

    static SearchObjects objects(Arguments a) {
        return new SearchObjects(() -> a.context().service(SearchSession.class).catalog());
    }

    static long defaultConfiguration(Arguments a) {
        return a.context()
                .objectId(
                        TypeKind.REGCONFIG,
                        a.context()
                                .service(SearchSession.class)
                                .setting("default_text_search_config")
                                .orElseThrow());
    }

    private static Analyzer defaultAnalyzer(Arguments a) {
        return objects(a).analyzer(defaultConfiguration(a), a.context());
    }
}
