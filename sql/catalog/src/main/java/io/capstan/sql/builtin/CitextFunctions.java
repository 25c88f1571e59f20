package io.capstan.sql.builtin;

import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.Values;
import java.util.Collections;
import java.util.List;

/// The operators and functions of `citext`. Each is the one for `text` without regard to case.
public final class CitextFunctions {
    private CitextFunctions() {}

    public static void register(FunctionRegistry registry) {
        for (String symbol : List.of("=", "<>", "<", "<=", ">", ">="))
            registry.scalar(
                    symbol + "(citext, citext) bool",
                    a -> {
                        int order = Values.compare(a.type(0), a.value(0), a.value(1));
                        return symbol.contains(order < 0 ? "<" : order == 0 ? "=" : ">");
                    });
        for (String symbol : List.of("~~", "!~~", "~", "!~")) {
            ResolvedCall ignoringCase = ofText(symbol + "*", 2);
            for (String name : List.of(symbol, symbol + "*"))
                registry.forTypes("citext", "text")
                        .scalar(
                                name + "(citext, T) bool",
                                a -> ignoringCase.invoke(a.context(), a.value(0), a.value(1)));
        }
        registerPatterns(registry);
        registerSearches(registry);
    }

    private static void registerPatterns(FunctionRegistry registry) {
        for (String name : List.of("regexp_match", "regexp_split_to_array")) {
            ResolvedCall plain = ofText(name, 3);
            registry.scalar(
                    name + "(citext, citext, text?) text[]",
                    a -> plain.invoke(a.context(), a.value(0), a.value(1), flags(a, 2)));
        }
        for (String name : List.of("regexp_matches", "regexp_split_to_table")) {
            ResolvedCall plain = ofText(name, 3);
            registry.setReturning(
                    name + "(citext, citext, text?) " + plain.resultType().name(),
                    a -> plain.rows(a.context(), a.value(0), a.value(1), flags(a, 2)));
        }
        ResolvedCall replace = ofText("regexp_replace", 4);
        registry.scalar(
                "regexp_replace(citext, citext, text, text?) text",
                a -> replace.invoke(a.context(), a.value(0), a.value(1), a.value(2), flags(a, 3)));
    }

    private static void registerSearches(FunctionRegistry registry) {
        ResolvedCall position = ofText("strpos", 2);
        registry.scalar(
                "strpos(citext, citext) int4",
                a -> position.invoke(a.context(), Texts.lower(a.text(0)), Texts.lower(a.text(1))));
        ResolvedCall replace = ofText("regexp_replace", 4);
        registry.scalar(
                "replace(citext, citext, citext) text",
                a ->
                        replace.invoke(
                                a.context(), a.value(0), literally(a.text(1)), a.value(2), "gi"));
        ResolvedCall split = ofText("regexp_split_to_array", 3);
        registry.scalar(
                "split_part(citext, citext, int4) text",
                a ->
                        split.invoke(a.context(), a.value(0), literally(a.text(1)), "i")
                                        instanceof ArrayValue parts
                                ? parts.get(a.int8(2))
                                : null);
        ResolvedCall translate = ofText("translate", 3);
        registry.scalar(
                "translate(citext, citext, text) text",
                a ->
                        translate.invoke(
                                a.context(),
                                translate.invoke(
                                        a.context(),
                                        a.value(0),
                                        Texts.lower(a.text(1)),
                                        a.value(2)),
                                Texts.upper(a.text(1)),
                                a.value(2)));
    }

    private static ResolvedCall ofText(String name, int argumentCount) {
        return BuiltIns.CATALOG.function(name, Collections.nCopies(argumentCount, SqlType.TEXT));
    }

    /// The flag `c` asks for regard to case.
    private static String flags(Arguments a, int index) {
        String given = a.textOr(index, "");
        return given.contains("c") ? given : given + "i";
    }

    private static String literally(String text) {
        return text.replaceAll("([^a-zA-Z_0-9\\P{ASCII}])", "\\\\$1");
    }
}
