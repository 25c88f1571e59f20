package io.capstan.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `AS OF SYSTEM TIME` after the FROM list of a SELECT. It is kept as the last item of that list: a
/// call of a function without a name, which no statement can write.
public final class SystemTime {
    private SystemTime() {}

    public static List<FromItem> append(List<FromItem> from, Expr time) {
        var name = new QualifiedName(null, null, "", time.position());
        var clause = new FromItem.Function(Expr.FunctionCall.of(name, List.of(time)), false, null);
        return Stream.concat(from.stream(), Stream.of(clause)).toList();
    }

    /// The time of the query's own SELECT.
    public static Optional<Expr> of(Query query) {
        return query.body() instanceof Query.Select select ? in(select.from()) : Optional.empty();
    }

    public static List<FromItem> without(List<FromItem> from) {
        return in(from).isEmpty() ? from : from.subList(0, from.size() - 1);
    }

    private static Optional<Expr> in(List<FromItem> from) {
        return !from.isEmpty()
                        && from.getLast()
                                instanceof FromItem.Function(Expr.FunctionCall call, _, _, _, _)
                        && call.name().name().isEmpty()
                ? Optional.of(call.arguments().getFirst())
                : Optional.empty();
    }
}
