package io.capstan.sql.function;

import io.capstan.sql.function.compat.EarlierOverloads;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses among the overloads of one name by PostgreSQL's rules of type conversion. Each rule
/// narrows the candidates that the ones before it left.
///
/// A parameter of a domain has an advantage only if all arguments match exactly. The other rules
/// see the base types of the arguments.
final class Overloads {
    private final List<SqlType> arguments;
    private final boolean ignoresDomains;
    private List<FunctionDefinition> candidates;

    private Overloads(
            List<FunctionDefinition> overloads, List<SqlType> arguments, boolean ignoresDomains) {
        this.arguments = arguments;
        this.ignoresDomains = ignoresDomains;
        this.candidates = overloads;
    }

    /// No overload if none fits, and several if the call is ambiguous. One whose parameters are
    /// exactly `assumed` always wins.
    ///
    /// @param ignoresDomains see [FunctionCatalog#ignoresDomains]
    static List<FunctionDefinition> best(
            List<FunctionDefinition> overloads,
            List<SqlType> arguments,
            List<SqlType> assumed,
            boolean ignoresDomains) {
        var choice = new Overloads(overloads, arguments, ignoresDomains);
        FunctionDefinition exact = choice.exact(assumed);
        if (exact == null) exact = choice.exact(assumed.stream().map(choice::reduced).toList());
        if (exact != null) return List.of(exact);

        List<FunctionDefinition> best = choice.narrow();
        // Release 0.5 took a domain for its base type in polymorphic parameters too.
        if (best.isEmpty() && !ignoresDomains) return best(overloads, arguments, assumed, true);
        return best.size() > 1 && arguments.stream().allMatch(SqlType::isUnknown)
                ? EarlierOverloads.chosenAmong(best, choice::isExact)
                : best;
    }

    private @Nullable FunctionDefinition exact(List<SqlType> types) {
        for (FunctionDefinition candidate : candidates) {
            if (isExact(candidate.signature(), types)) return candidate;
        }
        return null;
    }

    private List<FunctionDefinition> narrow() {
        candidates = applicable(arguments);
        keepMost(this::isSame);
        keepMost((parameter, argument) ->
                isSame(parameter, argument)
                        || (isPreferred(parameter) && parameter.category() == argument.category()));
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
                if (matches.test(candidate.signature().parameter(i), reduced(arguments.get(i))))
                    count++;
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
            List<DeclaredType> chosen = prefer(inCategory, this::isPreferred);
            kept.removeIf(candidate -> !chosen.contains(candidate.signature().parameter(index)));
        }
        if (!kept.isEmpty()) candidates = kept;
    }

    private void assumeUnknownsAreLikeTheOthers() {
        List<SqlType> known =
                arguments.stream().filter(type -> !type.isUnknown()).map(this::reduced).toList();
        if (known.isEmpty() || !known.stream().allMatch(known.getFirst()::is)) return;
        List<FunctionDefinition> kept =
                applicable(Collections.nCopies(arguments.size(), known.getFirst()));
        if (kept.size() == 1) candidates = kept;
    }

    private static List<DeclaredType> prefer(
            List<DeclaredType> types, Predicate<DeclaredType> better) {
        return types.stream().anyMatch(better) ? types.stream().filter(better).toList() : types;
    }

    private List<FunctionDefinition> applicable(List<SqlType> types) {
        return candidates.stream()
                .filter(overload ->
                        TypeBinding.fits(
                                overload.signature(),
                                types,
                                ignoresDomains || !(overload.body() instanceof UserRoutine.Body)))
                .toList();
    }

    private boolean isExact(Signature signature, List<SqlType> types) {
        if (!signature.accepts(types.size())) return false;
        for (int i = 0; i < types.size(); i++) {
            if (!isSame(signature.parameter(i), types.get(i))) return false;
        }
        return true;
    }

    private boolean isSame(DeclaredType parameter, SqlType argument) {
        return parameter.is(argument)
                && (ignoresDomains || parameter.asType().hasDomainOf(argument));
    }

    private boolean isPreferred(DeclaredType parameter) {
        return parameter.isPreferred() && (ignoresDomains || !parameter.asType().isDomain());
    }

    private SqlType reduced(SqlType argument) {
        return ignoresDomains ? argument : argument.base();
    }
}
