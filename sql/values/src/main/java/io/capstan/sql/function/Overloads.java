package io.capstan.sql.function;

import io.capstan.sql.function.compat.EarlierOverloads;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// Chooses among the overloads of one name by PostgreSQL's rules of type conversion. Each rule
/// narrows the candidates that the ones before it left.
final class Overloads {
    private final List<SqlType> arguments;
    private List<FunctionDefinition> candidates;

    private Overloads(List<FunctionDefinition> overloads, List<SqlType> arguments) {
        this.arguments = arguments;
        this.candidates = applicable(overloads, arguments);
    }

    /// No overload if none fits, and several if the call is ambiguous. One whose parameters are
    /// exactly `assumed` always wins.
    static List<FunctionDefinition> best(
            List<FunctionDefinition> overloads, List<SqlType> arguments, List<SqlType> assumed) {
        for (FunctionDefinition overload : overloads) {
            if (isExact(overload.signature(), assumed)) return List.of(overload);
        }
        List<FunctionDefinition> best = new Overloads(overloads, arguments).narrow();
        return best.size() > 1 && arguments.stream().allMatch(SqlType::isUnknown)
                ? EarlierOverloads.chosenAmong(best, Overloads::isExact)
                : best;
    }

    private List<FunctionDefinition> narrow() {
        keepMost(DeclaredType::is);
        keepMost((parameter, argument) ->
                parameter.is(argument)
                        || (parameter.isPreferred()
                                && parameter.category() == argument.category()));
        if (candidates.size() > 1) chooseCategoriesOfUnknowns();
        if (candidates.size() > 1) assumeUnknownsAreLikeTheOthers();
        return candidates;
    }

    private void keepMost(BiPredicate<DeclaredType, SqlType> matches) {
        var kept = new ArrayList<FunctionDefinition>();
        int most = 0;
        for (FunctionDefinition candidate : candidates) {
            int count = 0;
            for (int i = 0; i < arguments.size(); i++) {
                if (matches.test(candidate.signature().parameter(i), arguments.get(i))) count++;
            }
            if (count > most) kept.clear();
            if (count >= most) kept.add(candidate);
            most = Math.max(most, count);
        }
        candidates = kept;
    }

    /// A literal is taken as text if any candidate allows it, or else as the one category that all
    /// candidates want; within the category, as the preferred type if possible.
    private void chooseCategoriesOfUnknowns() {
        var kept = new ArrayList<>(candidates);
        for (int i = 0; i < arguments.size(); i++) {
            if (!arguments.get(i).isUnknown()) continue;
            int index = i;
            List<DeclaredType> wanted =
                    candidates.stream()
                            .map(candidate -> candidate.signature().parameter(index))
                            .toList();
            List<DeclaredType> inCategory =
                    prefer(wanted, type -> type.category() == SqlType.TEXT.category());
            if (inCategory.stream()
                    .anyMatch(type -> type.category() != inCategory.getFirst().category())) return;
            List<DeclaredType> chosen = prefer(inCategory, DeclaredType::isPreferred);
            kept.removeIf(candidate -> !chosen.contains(candidate.signature().parameter(index)));
        }
        if (!kept.isEmpty()) candidates = kept;
    }

    private void assumeUnknownsAreLikeTheOthers() {
        List<SqlType> known = arguments.stream().filter(type -> !type.isUnknown()).toList();
        if (known.isEmpty() || !known.stream().allMatch(known.getFirst()::is)) return;
        List<FunctionDefinition> kept =
                applicable(candidates, Collections.nCopies(arguments.size(), known.getFirst()));
        if (kept.size() == 1) candidates = kept;
    }

    private static List<DeclaredType> prefer(
            List<DeclaredType> types, Predicate<DeclaredType> better) {
        return types.stream().anyMatch(better) ? types.stream().filter(better).toList() : types;
    }

    private static List<FunctionDefinition> applicable(
            List<FunctionDefinition> overloads, List<SqlType> arguments) {
        return overloads.stream()
                .filter(overload -> TypeBinding.fits(overload.signature(), arguments))
                .toList();
    }

    private static boolean isExact(Signature signature, List<SqlType> arguments) {
        if (!signature.accepts(arguments.size())) return false;
        for (int i = 0; i < arguments.size(); i++) {
            if (!signature.parameter(i).is(arguments.get(i))) return false;
        }
        return true;
    }
}
