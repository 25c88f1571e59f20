package io.capstan.sql.search.function;

import io.capstan.core.Bytes;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.search.SearchSession;
import io.capstan.sql.search.Similarity;
import io.capstan.sql.search.Trigrams;
import io.capstan.sql.search.library.Accents;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.search.TsQueryFormat;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/// The functions and operators of the extensions `pg_trgm` and `unaccent`.
final class ExtensionFunctions {
    private ExtensionFunctions() {}

    static void register(FunctionRegistry registry) {
        for (Similarity measure : Similarity.values())
            registry.scalar(
                    measure.function + "(text, text) float4", a -> similarity(measure, a, false));
        addOperators(registry, Similarity.WHOLE, "%", "<->", false);
        addOperators(registry, Similarity.WORD, "<%", "<<->", false);
        addOperators(registry, Similarity.WORD, "%>", "<->>", true);
        addOperators(registry, Similarity.STRICT_WORD, "<<%", "<<<->", false);
        addOperators(registry, Similarity.STRICT_WORD, "%>>", "<->>>", true);
        registry.scalar("show_trgm(text) text[]", a -> show(a.text(0)));
        registry.stable()
                .scalar("show_limit() float4", a -> (float) Similarity.WHOLE.threshold(session(a)));
        registry.volatileResult()
                .scalar(
                        "set_limit(float4) float4",
                        a -> {
                            session(a).changeSetting(Similarity.WHOLE.setting(), a.formatted(0));
                            return a.value(0);
                        });
        registry.stable().scalar("unaccent(text) text", a -> Accents.remove(a.text(0)));
        registry.stable()
                .scalar(
                        "unaccent(regdictionary, text) text",
                        a -> {
                            String lexeme =
                                    TextSearchFunctions.objects(a)
                                            .instantiate(a.int8(0))
                                            .lexize(a.text(1));
                            return lexeme == null ? a.text(1) : lexeme;
                        });
    }

    private static void addOperators(
            FunctionRegistry registry,
            Similarity measure,
            String isSimilar,
            String distance,
            boolean swapped) {
        registry.stable()
                .scalar(
                        isSimilar + "(text, text) bool",
                        a -> similarity(measure, a, swapped) >= measure.threshold(session(a)));
        registry.scalar(distance + "(text, text) float4", a -> 1 - similarity(measure, a, swapped));
    }

    private static float similarity(Similarity measure, Arguments a, boolean swapped) {
        return measure.of(a.text(swapped ? 1 : 0), a.text(swapped ? 0 : 1), a.context());
    }

    /// A trigram of more than three bytes shows as three bytes of its checksum. They sort as
    /// signed.
    private static ArrayValue show(String text) {
        var shown = new TreeMap<Integer, String>();
        for (String trigram : Trigrams.distinct(Trigrams.of(text))) {
            Bytes bytes = Bytes.utf8(trigram);
            int code =
                    bytes.length() == 3
                            ? bytes.at(0) << 16 | bytes.at(1) << 8 | bytes.at(2)
                            : Integer.reverseBytes(TsQueryFormat.checksum(bytes)) >>> 8;
            shown.put(
                    code ^ 0x808080,
                    bytes.length() == 3 ? trigram : String.format(Locale.ROOT, "0x%06x", code));
        }
        return ArrayValue.of(List.copyOf(shown.values()));
    }

    private static SearchSession session(Arguments a) {
        return a.context().service(SearchSession.class);
    }
}
