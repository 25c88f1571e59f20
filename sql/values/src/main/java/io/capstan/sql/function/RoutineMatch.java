package io.capstan.sql.function;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A way in which the arguments of a call fill the parameters of a [UserRoutine].
///
/// @param positions for each argument, that of its parameter
/// @param packsArray whether the last arguments become the elements of a variadic parameter
public record RoutineMatch(UserRoutine routine, List<Integer> positions, boolean packsArray) {
    /// What a call says besides the values of its arguments.
    ///
    /// @param names empty for an argument without one
    /// @param passesArray whether the last argument has the keyword VARIADIC
    public record Shape(List<String> names, boolean passesArray) {
        public boolean hasNames() {
            return names.stream().anyMatch(name -> !name.isEmpty());
        }
    }

    /// Empty if the numbers or the names do not fit.
    static Optional<RoutineMatch> of(UserRoutine routine, Shape shape) {
        List<String> parameters = routine.parameters().stream().map(Signature.Part::name).toList();
        int count = shape.names().size();
        boolean expands = routine.identity().isVariadic() && !shape.passesArray();
        if (expands && shape.hasNames()) return Optional.empty();
        boolean packs = expands && count >= parameters.size();
        if (count > parameters.size() && !packs) return Optional.empty();
        List<Integer> positions = new ArrayList<>();
        for (String name : shape.names()) {
            int position =
                    name.isEmpty()
                            ? Math.min(positions.size(), parameters.size() - 1)
                            : parameters.indexOf(name);
            if (position < 0 || (!packs && positions.contains(position))) return Optional.empty();
            positions.add(position);
        }
        int required = parameters.size() - routine.defaults().size();
        return IntStream.range(0, required).allMatch(positions::contains)
                ? Optional.of(new RoutineMatch(routine, positions, packs))
                : Optional.empty();
    }

    public boolean isElement(int argument) {
        return packsArray && positions.get(argument) == routine.parameters().size() - 1;
    }

    /// The routine as if it had one parameter for each argument.
    public FunctionDefinition asCalled() {
        List<Signature.Part> parts = new ArrayList<>();
        for (int i = 0; i < positions.size(); i++) {
            DeclaredType type = routine.parameters().get(positions.get(i)).type();
            parts.add(new Signature.Part("", isElement(i) ? type.element() : type));
        }
        FunctionDefinition whole = routine.definition();
        return whole.with(
                new Signature(
                        whole.name(),
                        parts,
                        parts.size(),
                        false,
                        List.of(new Signature.Part("", new DeclaredType.Concrete(SqlType.VOID)))));
    }

    /// The routine that a call means. Empty if that is a built-in one, or if none fits. A routine
    /// that is older than the [LaterBuiltIns] comes before them whenever it fits.
    ///
    /// @param schemas the routines of that name in each schema of the search path
    public static Optional<RoutineMatch> best(
            List<FunctionDefinition> builtIn,
            List<List<UserRoutine>> schemas,
            Shape shape,
            List<SqlType> arguments,
            boolean ignoresDomains,
            Supplier<SqlException> ambiguous) {
        if (schemas.stream().flatMap(List::stream).anyMatch(UserRoutine::hidesLaterBuiltIns)) {
            List<FunctionDefinition> earlier =
                    builtIn.stream()
                            .filter(each -> !LaterBuiltIns.hasFunction(each.signature()))
                            .toList();
            Optional<RoutineMatch> match =
                    bestAmong(earlier, schemas, shape, arguments, ignoresDomains, ambiguous);
            if (match.isEmpty() || match.get().routine().hidesLaterBuiltIns()) return match;
        }
        return bestAmong(builtIn, schemas, shape, arguments, ignoresDomains, ambiguous);
    }

    private static Optional<RoutineMatch> bestAmong(
            List<FunctionDefinition> builtIn,
            List<List<UserRoutine>> schemas,
            Shape shape,
            List<SqlType> arguments,
            boolean ignoresDomains,
            Supplier<SqlException> ambiguous) {
        List<FunctionDefinition> candidates =
                new ArrayList<>(
                        builtIn.stream()
                                .filter(each ->
                                        !shape.hasNames()
                                                && each.signature().accepts(arguments.size()))
                                .toList());
        Map<FunctionDefinition, RoutineMatch> matches = new LinkedHashMap<>();
        for (List<UserRoutine> schema : schemas) {
            List<FunctionDefinition> earlier = List.copyOf(candidates);
            List<RoutineMatch> own =
                    schema.stream().flatMap(routine -> of(routine, shape).stream()).toList();
            for (RoutineMatch match : own) {
                FunctionDefinition called = match.asCalled();
                Stream<FunctionDefinition> plain =
                        own.stream()
                                .filter(other -> match.packsArray() && !other.packsArray())
                                .map(RoutineMatch::asCalled);
                if (Stream.concat(earlier.stream(), plain)
                        .anyMatch(other -> takeSameTypes(called, other, arguments.size())))
                    continue;
                candidates.add(called);
                matches.put(called, match);
            }
        }
        List<FunctionDefinition> best =
                Overloads.best(candidates, arguments, arguments, ignoresDomains);
        if (best.stream().noneMatch(matches::containsKey)) return Optional.empty();
        if (best.size() > 1
                || matches.keySet().stream()
                                .filter(other ->
                                        takeSameTypes(best.getFirst(), other, arguments.size()))
                                .count()
                        > 1) throw ambiguous.get();
        return Optional.ofNullable(matches.get(best.getFirst()));
    }

    /// The built-in functions whose types no routine of an `earlier` schema takes.
    public static List<FunctionDefinition> notHiddenBy(
            List<List<UserRoutine>> earlier, List<FunctionDefinition> builtIn, Shape shape) {
        int count = shape.names().size();
        List<FunctionDefinition> own =
                earlier.stream()
                        .flatMap(List::stream)
                        .flatMap(routine -> of(routine, shape).stream())
                        .map(RoutineMatch::asCalled)
                        .toList();
        return builtIn.stream()
                .filter(each ->
                        each.signature().accepts(count)
                                && own.stream()
                                        .noneMatch(other -> takeSameTypes(each, other, count)))
                .toList();
    }

    private static boolean takeSameTypes(
            FunctionDefinition one, FunctionDefinition other, int count) {
        return IntStream.range(0, count)
                .allMatch(i ->
                        one.signature().parameter(i).asType().oid()
                                == other.signature().parameter(i).asType().oid());
    }
}
