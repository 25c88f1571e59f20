package io.capstan.sql.function;

import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.Values;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The calls whose results changed in release 0.5. Indexes may hold the earlier results, so a
/// database keeps these while it has `capstan.earlier_rules`.
///
/// - Under the collation `C`, patterns know only the letters of ASCII.
/// - The strings in `jsonb` compare by the database's locale.
public final class CurrentTextRules {
    private static final Pattern USES_LETTERS =
            Pattern.compile("!?~(~?\\*)?|regexp_\\w+|substring");
    private static final List<String> ASCII_COLLATIONS = List.of("C", "POSIX", "ucs_basic");
    private static final List<String> ORDERING = List.of("<", "<=", ">=", ">");

    /// No index has this order.
    interface JsonOrder extends FunctionBody.Scalar {}

    /// Marks a body. A shard, which knows no collations, then does not run its call.
    private interface WithAsciiLetters {}

    private CurrentTextRules() {}

    /// `arguments` are their own types: those of a call lack the fields of a record.
    public static boolean affect(
            ResolvedCall call, List<SqlType> arguments, @Nullable Collation ofDatabase) {
        return matchesUnderC(call) || (ofDatabase != null && ordersJson(call, arguments));
    }

    public static boolean knowsOnlyAscii(ResolvedCall call) {
        return call.definition().body() instanceof WithAsciiLetters;
    }

    static ResolvedCall apply(
            ResolvedCall call, List<SqlType> arguments, @Nullable Collation ofDatabase) {
        if (call.definition().body() instanceof UserRoutine.Body
                || !affect(call, arguments, ofDatabase)) return call;
        FunctionBody body = call.definition().body();
        if (ofDatabase != null && ordersJson(call, arguments)) {
            SqlType collated = call.argumentTypes().getFirst().withStoredCollation(ofDatabase);
            body =
                    (JsonOrder)
                            a ->
                                    CollatedCalls.holds(
                                            call.name(),
                                            Values.compare(collated, a.value(0), a.value(1)));
        } else if (body instanceof FunctionBody.Scalar scalar)
            body = (FunctionBody.Scalar & WithAsciiLetters) scalar::apply;
        else if (body instanceof FunctionBody.SetReturning set)
            body = (FunctionBody.SetReturning & WithAsciiLetters) set::rows;
        return new ResolvedCall(
                call.definition().with(body), call.argumentTypes(), call.resultType());
    }

    private static boolean ordersJson(ResolvedCall call, List<SqlType> arguments) {
        return ORDERING.contains(call.name())
                && arguments.stream().anyMatch(SqlType::containsJsonb);
    }

    private static boolean matchesUnderC(ResolvedCall call) {
        if (call.argumentTypes().size() < 2 || !call.argumentTypes().get(1).isText()) return false;
        SqlType text = call.argumentTypes().getFirst();
        Collation collation = text.collation();
        return (collation == null
                        ? text.kind() == TypeKind.NAME
                        : ASCII_COLLATIONS.contains(collation.name()))
                && USES_LETTERS.matcher(call.name()).matches();
    }
}
