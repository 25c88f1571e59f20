package io.capstan.checker.transaction;

import io.capstan.checker.linearizability.Cancellation;
import io.capstan.checker.transaction.CandidateSchedule.Precedence;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Searches for an order of the versions whose order no read shows, such that no forbidden cycle
/// arises. The problem is NP-complete (Papadimitriou 1979), so the search has a limit.
///
/// It begins with the order of completion and makes a choice only where that does not explain a
/// read. If both orders of two versions close a cycle, it returns to the latest choice that these
/// cycles use (conflict-directed backjumping, Prosser 1993). If they use none, they prove a
/// violation.
///
/// A choice that moves transactions far from their time is rarely right, and takes long to refute.
/// So such choices are deferred: the permitted distance doubles only when all nearer ones have
/// failed.
final class VersionOrderSearch {
    /// Cycles shown of one proof; the others are counted.
    private static final int MAX_CASES = 8;

    /// How a search ended.
    enum Result {
        FOUND,
        REFUTED,
        LIMIT_REACHED
    }

    private record Case(List<Precedence> assumptions, DependencyCycle cycle) {
        FoundAnomalies.Case described() {
            return new FoundAnomalies.Case(
                    assumptions.stream()
                            .map(Precedence::describe)
                            .collect(Collectors.joining(", and ", "If ", "")),
                    cycle);
        }
    }

    /// Cycles of which one exists as long as the choices at these depths stand.
    ///
    /// @param isProof false if it only ends in a deferred choice
    private record Conflict(
            NavigableSet<Integer> depths,
            AnomalyClass classification,
            List<Case> cases,
            long caseCount,
            boolean isProof) {
        static Conflict deferred(int depth) {
            return new Conflict(
                    new TreeSet<>(List.of(depth)),
                    AnomalyClass.of(AnomalyType.G0, false),
                    List.of(),
                    0,
                    false);
        }

        Conflict and(Conflict other) {
            NavigableSet<Integer> both = new TreeSet<>(depths);
            both.addAll(other.depths);
            return new Conflict(
                    both,
                    classification.or(other.classification),
                    Stream.concat(cases.stream(), other.cases.stream()).limit(MAX_CASES).toList(),
                    caseCount + other.caseCount,
                    isProof && other.isProof);
        }
    }

    /// @param opposite why the other order of the two versions fails, if it was tried
    private record Choice(Precedence precedence, @Nullable Conflict opposite) {}

    private record AssumedEdge(Dependency dependency, int depth) {}

    private final LevelGraph level;
    private final CandidateSchedule schedule;
    private final List<Choice> choices = new ArrayList<>();
    private final List<AssumedEdge> assumed = new ArrayList<>();
    private long maxDisplacement = 1;

    /// The certain dependencies must not violate the level.
    VersionOrderSearch(DependencyGraph dependencies, IsolationLevel isolation) {
        this.level = new LevelGraph(dependencies, dependencies.edges(), isolation);
        this.schedule = new CandidateSchedule(dependencies, level);
    }

    /// If no order exists, the proof is added to the findings.
    Result run(FoundAnomalies findings, long maxSteps, Cancellation cancellation) {
        for (var next = schedule.nextConflict(); next.isPresent(); next = schedule.nextConflict()) {
            if (schedule.steps() > maxSteps || cancellation.isRequested())
                return Result.LIMIT_REACHED;
            Conflict conflict = resolve(next.get());
            if (conflict == null) continue;
            if (conflict.isProof) {
                report(conflict, findings);
                return Result.REFUTED;
            }
            maxDisplacement *= 2;
            undo(0);
        }
        return Result.FOUND;
    }

    /// Makes a choice, or reverses an earlier one. Returns a conflict only if no choice is left to
    /// reverse.
    private @Nullable Conflict resolve(Precedence preferred) {
        Conflict conflict = choose(new Choice(preferred, null));
        while (conflict != null && !conflict.depths.isEmpty()) {
            int depth = conflict.depths.removeLast();
            Choice cause = choices.get(depth);
            undo(depth);
            conflict =
                    cause.opposite == null
                            ? choose(new Choice(cause.precedence.reversed(), conflict))
                            : cause.opposite.and(conflict);
        }
        return conflict;
    }

    private @Nullable Conflict choose(Choice choice) {
        choices.add(choice);
        if (schedule.displacement(choice.precedence) > maxDisplacement)
            return Conflict.deferred(choices.size() - 1);
        for (Dependency dependency : choice.precedence.dependencies()) {
            AssumedEdge edge = new AssumedEdge(dependency, choices.size() - 1);
            List<Integer> pathBack = schedule.add(dependency);
            if (!pathBack.isEmpty()) return conflict(edge, pathBack);
            assumed.add(edge);
        }
        return null;
    }

    private Conflict conflict(AssumedEdge closing, List<Integer> pathBack) {
        NavigableSet<Integer> depths = new TreeSet<>(List.of(closing.depth));
        List<Dependency> departures = new ArrayList<>(List.of(closing.dependency));
        for (int edge : pathBack) {
            Dependency dependency = level.dependency(edge);
            if (edge >= level.graph().edges()) {
                AssumedEdge assumption = assumed.get(edge - level.graph().edges());
                depths.add(assumption.depth);
                dependency = assumption.dependency;
            }
            if (dependency != null) departures.add(dependency);
        }
        DependencyCycle cycle = DependencyCycle.of(departures);
        List<Precedence> assumptions =
                depths.stream().map(depth -> choices.get(depth).precedence).toList();
        return new Conflict(
                depths, cycle.classification(), List.of(new Case(assumptions, cycle)), 1, true);
    }

    /// Takes back the choice at a depth and all later ones.
    private void undo(int depth) {
        while (!assumed.isEmpty() && assumed.getLast().depth >= depth) {
            assumed.removeLast();
            schedule.removeLast();
        }
        choices.subList(depth, choices.size()).clear();
    }

    private static void report(Conflict proof, FoundAnomalies findings) {
        String shown =
                proof.caseCount > MAX_CASES
                        ? " These are " + MAX_CASES + " of " + proof.caseCount + " cases."
                        : "";
        findings.addCases(
                proof.classification,
                List.of(
                        "No read shows the order of some writes, but each order leads to a cycle."
                                + shown),
                proof.cases.stream().map(Case::described).toList());
    }
}
