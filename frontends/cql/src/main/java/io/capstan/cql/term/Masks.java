package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.Scalar;
import io.capstan.cql.type.Temporals;
import io.capstan.cql.type.Uuids;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions `mask_null`, `mask_default`, `mask_replace`, `mask_inner`, `mask_outer` and
/// `mask_hash`.
final class Masks {
    private Masks() {}

    static Term compile(TermCompiler compiler, Expression.Call call, String name) {
        List<Expression> arguments = call.arguments();
        Term value = arguments.isEmpty() ? null : compiler.preferred(arguments.getFirst());
        if (value == null)
            throw invalid(
                    "Cannot infer type of the first argument in call to function system.{}",
                    call.name());
        CqlType type = value.type();
        boolean partial = name.equals("maskinner") || name.equals("maskouter");
        List<CqlType> further =
                partial
                        ? List.of(Scalar.INT, Scalar.INT, Scalar.TEXT)
                        : name.equals("maskreplace")
                                ? List.of(type)
                                : name.equals("maskhash") ? List.of(Scalar.TEXT) : List.of();
        int missing = further.size() + 1 - arguments.size();
        check(
                missing == 0 || (missing == 1 && (partial || name.equals("maskhash"))),
                "Invalid number of arguments for function system.{}",
                call.name());
        check(
                !partial || (type instanceof Scalar scalar && scalar.isText()),
                "Function system.{} requires an argument of type [text|varchar|ascii], but found argument {} of type {}",
                call.name(),
                arguments.getFirst(),
                type);
        var options = new ArrayList<Term>();
        for (int i = 0; i < further.size(); i++) {
            options.add(
                    i + 1 < arguments.size()
                            ? compiler.compile(
                                    arguments.get(i + 1),
                                    "arg" + (i + 1) + "(system." + call.name() + ")",
                                    further.get(i))
                            : new Term.Constant(further.get(i), null));
        }
        return switch (name) {
            case "masknull" -> new Term.Constant(type, null);
            case "maskdefault" -> new Term.Constant(type, fallback(type));
            case "maskreplace" -> options.getFirst();
            case "maskhash" ->
                    new Term.Computed(
                            Scalar.BLOB,
                            scope ->
                                    hash(
                                            value.evaluate(scope),
                                            options.getFirst().evaluate(scope)));
            default ->
                    new Term.Computed(
                            type,
                            scope ->
                                    cover(
                                            value.evaluate(scope),
                                            name.equals("maskinner"),
                                            count(options.get(0), scope),
                                            count(options.get(1), scope),
                                            options.get(2).evaluate(scope)));
        };
    }

    private static Bytes fallback(CqlType type) {
        if (type instanceof CqlType.VectorType vector)
            return Elements.join(
                    type, Collections.nCopies(vector.dimension(), fallback(vector.element())));
        if (!(type instanceof Scalar scalar))
            return Elements.join(
                    type,
                    type.isCollection()
                            ? List.of()
                            : type.parts().stream().map(Masks::fallback).toList());
        if (scalar.isText()) return Bytes.utf8("****");
        if (scalar.isNumber()) return Numbers.of(scalar, 0L);
        if (scalar == Scalar.DATE) return Temporals.date(0);
        if (scalar == Scalar.TIMEUUID) return Uuids.firstAt(0);
        return Bytes.wrap(
                new byte
                        [scalar == Scalar.INET
                                ? 4
                                : scalar == Scalar.DURATION ? 3 : scalar.width()]);
    }

    private static @Nullable Bytes hash(@Nullable Bytes value, @Nullable Bytes algorithm) {
        String name = algorithm == null ? "SHA-256" : algorithm.utf8();
        try {
            MessageDigest digest = MessageDigest.getInstance(name);
            return value == null ? null : Bytes.wrap(digest.digest(value.toArray()));
        } catch (NoSuchAlgorithmException _) {
            throw invalid("Hash algorithm not found: {}", name);
        }
    }

    private static int count(Term term, Scope scope) {
        Bytes value = term.evaluate(scope);
        return value == null || value.isEmpty() ? 0 : value.intAt(0);
    }

    private static @Nullable Bytes cover(
            @Nullable Bytes value, boolean inner, int first, int last, @Nullable Bytes padding) {
        String pad = padding == null ? "*" : padding.utf8();
        check(
                pad.length() == 1,
                "The padding argument of a masking function should be single-character, but '{}' has {} characters.",
                pad,
                pad.length());
        if (value == null) return null;
        char[] text = value.utf8().toCharArray();
        for (int i = 0; i < text.length; i++)
            if (inner == (i >= first && i < text.length - (long) last)) text[i] = pad.charAt(0);
        return Bytes.utf8(new String(text));
    }
}
