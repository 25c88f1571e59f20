package io.capstan.operatorsim;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.operatorsim.application.Kind;
import io.capstan.operatorsim.operation.Action;
import io.capstan.operatorsim.operation.Cell;
import io.capstan.sim.simulation.SimulationResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Kinds of table against actions, as runs without a violation have shown them.
public final class OperationsTable {
    private final List<Kind> kinds;
    private final Set<Cell> cells = new LinkedHashSet<>();

    public OperationsTable(List<Kind> kinds) {
        this.kinds = kinds;
    }

    public void add(SimulationResult result) {
        if (result.isViolated()) return;
        for (CoverageMark mark : result.counters().marksReached())
            if (mark instanceof Cell cell) cells.add(cell);
    }

    /// An action that has worked once was refused only for the moment.
    private Optional<Cell> cell(Kind kind, Action action) {
        return cells.stream()
                .filter(cell -> cell.kind().equals(kind.name()) && cell.action() == action)
                .min(Comparator.comparing(cell -> cell.refusal().isPresent()));
    }

    public List<String> emptyCells() {
        return kinds.stream()
                .flatMap(kind ->
                        Stream.of(Action.values())
                                .filter(action -> cell(kind, action).isEmpty())
                                .map(action -> kind.name() + ": " + action.title()))
                .toList();
    }

    /// In Markdown, with the reasons as numbered notes.
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        lines.add(row("kind of table", Action::title));
        lines.add(row("---", _ -> "---"));
        for (Kind kind : kinds)
            lines.add(
                    row(
                            kind.name(),
                            action ->
                                    cell(kind, action)
                                            .map(cell -> text(cell, reasons))
                                            .orElse("")));
        lines.add("");
        for (int i = 0; i < reasons.size(); i++) lines.add((i + 1) + ". " + reasons.get(i));
        return lines;
    }

    private static String row(String first, Function<Action, String> text) {
        return Stream.of(Action.values())
                .map(text)
                .collect(Collectors.joining(" | ", "| " + first + " | ", " |"));
    }

    private static String text(Cell cell, List<String> reasons) {
        if (cell.refusal().isEmpty()) return "✓";
        String reason = general(cell.refusal().get());
        if (!reasons.contains(reason)) reasons.add(reason);
        return "(" + (reasons.indexOf(reason) + 1) + ")";
    }

    /// Without the advice, and without what differs from run to run.
    private static String general(String reason) {
        return reason.replaceFirst("^CAP-\\d+: ", "")
                .replaceFirst(";.*", "")
                .replaceAll(
                        "(table )?'?[\\w.-]*(orders|sql\\.|cql[.-]|dynamodb[.-]|etcd\\.|redis\\.|zookeeper:|kafka:)[\\w.-]*'?",
                        "the table")
                .replaceAll("\\bn\\d+\\b", "that node")
                .replaceAll("\\bs\\d+\\b", "S");
    }
}
