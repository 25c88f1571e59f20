package io.capstan.sql.search.function;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.search.Positions;
import io.capstan.sql.type.search.TsVector;
import io.capstan.sql.type.search.TsVector.Lexeme;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The functions and operators that take a `tsvector` apart or change it.
final class VectorFunctions {
    private VectorFunctions() {}

    static void register(FunctionRegistry registry) {
        registry.scalar("||(tsvector, tsvector) tsvector", a -> vector(a, 0).concat(vector(a, 1)));
        registry.scalar(
                "tsvector_concat(tsvector, tsvector) tsvector",
                a -> vector(a, 0).concat(vector(a, 1)));
        registry.scalar("length(tsvector) int4", a -> (long) vector(a, 0).lexemes().size());
        registry.scalar(
                "strip(tsvector) tsvector",
                a -> map(a, lexeme -> new Lexeme(lexeme.word(), Positions.NONE)));
        registry.scalar("setweight(tsvector, char, text[]?) tsvector", VectorFunctions::setWeight);
        registry.scalar(
                "ts_delete(tsvector, text) tsvector",
                a -> without(a, new TreeSet<>(List.of(Bytes.utf8(a.text(1))))));
        registry.scalar("ts_delete(tsvector, text[]) tsvector", a -> without(a, words(a.array(1))));
        registry.scalar("ts_filter(tsvector, char[]) tsvector", VectorFunctions::filter);
        registry.scalar("array_to_tsvector(text[]) tsvector", a -> fromArray(a.array(0)));
        registry.scalar(
                "tsvector_to_array(tsvector) text[]",
                a ->
                        ArrayValue.of(
                                vector(a, 0).lexemes().stream()
                                        .map(lexeme -> lexeme.word().utf8())
                                        .toList()));
        registry.setReturning(
                "unnest(tsvector) (lexeme text, positions int2[], weights text[])",
                a -> vector(a, 0).lexemes().stream().map(lexeme -> row(a, lexeme)).iterator());
    }

    static TsVector vector(Arguments a, int index) {
        return (TsVector) a.value(index);
    }

    /// Leaves out the lexemes for which `change` gives null.
    private static TsVector map(Arguments a, Function<Lexeme, @Nullable Lexeme> change) {
        var changed = new ArrayList<Lexeme>();
        for (Lexeme lexeme : vector(a, 0).lexemes()) {
            Lexeme result = change.apply(lexeme);
            if (result != null) changed.add(result);
        }
        return new TsVector(List.copyOf(changed));
    }

    private static TsVector without(Arguments a, Set<Bytes> words) {
        return map(a, lexeme -> words.contains(lexeme.word()) ? null : lexeme);
    }

    private static TsVector setWeight(Arguments a) {
        int letter = a.text(1).isEmpty() ? 0 : a.text(1).charAt(0);
        int weight = Positions.weightOf(letter);
        if (weight < 0)
            throw new SqlException(
                    SqlState.INTERNAL_ERROR,
                    "unrecognized weight: " + (a.has(2) ? a.text(1) : letter));
        Set<Bytes> only = a.has(2) ? words(a.array(2)) : null;
        return map(
                a,
                lexeme ->
                        only != null && !only.contains(lexeme.word())
                                ? lexeme
                                : new Lexeme(
                                        lexeme.word(),
                                        Arrays.stream(lexeme.places())
                                                .map(place ->
                                                        Positions.of(
                                                                Positions.position(place), weight))
                                                .toArray()));
    }

    private static TsVector filter(Arguments a) {
        var kept = new BitSet();
        for (Object element : a.array(1).elements()) {
            if (!(element instanceof String letter))
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED, "weight array may not contain nulls");
            int weight = letter.isEmpty() ? -1 : Positions.weightOf(letter.charAt(0));
            if (weight < 0)
                throw SqlErrors.of(
                        SqlState.INVALID_PARAMETER_VALUE, "unrecognized weight: \"%s\"", letter);
            kept.set(weight);
        }
        return map(
                a,
                lexeme -> {
                    int[] places =
                            Arrays.stream(lexeme.places())
                                    .filter(place -> kept.get(Positions.weight(place)))
                                    .toArray();
                    return places.length == 0 ? null : new Lexeme(lexeme.word(), places);
                });
    }

    private static TsVector fromArray(ArrayValue array) {
        var lexemes = new ArrayList<Lexeme>();
        for (Object element : array.elements()) {
            if (!(element instanceof String word))
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED, "lexeme array may not contain nulls");
            if (word.isEmpty())
                throw new SqlException(
                        SqlState.ZERO_LENGTH_CHARACTER_STRING,
                        "lexeme array may not contain empty strings");
            lexemes.add(new Lexeme(TsVector.checkWord(Bytes.utf8(word)), Positions.NONE));
        }
        return TsVector.of(lexemes);
    }

    private static Set<Bytes> words(ArrayValue array) {
        var words = new TreeSet<Bytes>();
        for (Object element : array.elements()) {
            if (element instanceof String word) words.add(Bytes.utf8(word));
        }
        return words;
    }

    private static RecordValue row(Arguments a, Lexeme lexeme) {
        int[] places = lexeme.places();
        if (places.length == 0) return a.record(lexeme.word().utf8(), null, null);
        return a.record(
                lexeme.word().utf8(),
                ArrayValue.of(
                        Arrays.stream(places)
                                .mapToObj(place -> (long) Positions.position(place))
                                .toList()),
                ArrayValue.of(
                        Arrays.stream(places)
                                .mapToObj(place ->
                                        String.valueOf(Positions.letter(Positions.weight(place))))
                                .toList()));
    }
}
