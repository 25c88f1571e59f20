package io.capstan.checker.linearizability;

import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryOperation;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One key of the workload `kv` that has appends: a string that grows, or a list if some operation
/// reads or writes a list.
///
/// A value matters only if it begins some value that an operation observed. All other values are
/// one state, so the orders of appends that nobody read are not told apart.
final class AppendModel implements SequentialModel<AppendModel.Prefix> {
    /// Ends each element in the text of a list; the text of a [Value] has no line break.
    private static final String SEPARATOR = "\n";

    private static final Prefix UNOBSERVED = new Prefix("", -1);

    /// A value, as the beginning of the first observed value that has it.
    record Prefix(String observed, int length) {}

    private final History history;
    private final boolean isList;
    private final TreeSet<String> observed = new TreeSet<>();
    private final List<HistoryOperation> operations;

    /// By operation: the text of its first value.
    private final List<String> texts;

    private AppendModel(History history, int[] rows) {
        this.history = history;
        this.operations =
                Arrays.stream(rows)
                        .filter(row -> KeyHistory.constrains(history, row))
                        .mapToObj(history::operation)
                        .toList();
        this.isList =
                operations.stream()
                        .anyMatch(o ->
                                !history.isAppend(o.index())
                                        && o.first() instanceof Value.VectorValue);
        operations.stream()
                .filter(o -> o.kind() != RegisterOperationKind.WRITE)
                .forEach(o -> observed.add(firstText(o)));
        this.texts = operations.stream().map(this::firstText).toList();
    }

    /// Checks the rows of one key.
    static Verdict check(History history, int[] rows, CheckLimits limits) {
        AppendModel model = new AppendModel(history, rows);
        return switch (ModelSearch.check(
                model.operations.stream().map(o -> history.span(o.index())).toList(),
                model,
                limits)) {
            case ModelSearch.Linearizable _ -> new Verdict.Valid();
            case ModelSearch.Undecided(String reason) -> new Verdict.Unknown(reason);
            case ModelSearch.NotLinearizable found ->
                    new Verdict.Violated(model.counterexample(found));
        };
    }

    private Counterexample counterexample(ModelSearch.NotLinearizable found) {
        OperationFormatter formatter = new OperationFormatter(history);
        HistoryOperation last = operations.get(found.operation());
        List<HistoryOperation> involved = found.involved().stream().map(operations::get).toList();
        List<String> sentences = new ArrayList<>(found.orders());
        sentences.addFirst(
                "Process "
                        + last.process()
                        + "'s "
                        + describe(found.operation())
                        + " ("
                        + formatter.events(last.index())
                        + ") succeeded, but no order of the operations until then explains it.");
        sentences.add("Involved (numbers are events):");
        involved.forEach(o -> sentences.add("  " + formatter.line(o)));
        return new Counterexample(last.key(), involved, sentences);
    }

    private String firstText(HistoryOperation operation) {
        return text(
                isList && history.isAppend(operation.index())
                        ? Value.vector(operation.first())
                        : operation.first());
    }

    private String text(Value value) {
        if (value instanceof Value.VectorValue(var elements)) {
            return elements.stream()
                    .map(element -> element + SEPARATOR)
                    .collect(Collectors.joining());
        }
        if (value instanceof Value.TextValue(String text)) return text;
        return value.isNil() ? "" : value.toString();
    }

    private Prefix state(String text) {
        String first = observed.ceiling(text);
        return first != null && first.startsWith(text)
                ? new Prefix(first, text.length())
                : UNOBSERVED;
    }

    @Override
    public Prefix initial() {
        return state(text(history.value(history.initial())));
    }

    @Override
    public @Nullable Prefix apply(Prefix state, int operation) {
        String text = texts.get(operation);
        if (overwrites(operation)) return state(text);
        if (isBlindWrite(operation))
            return isObservable(state)
                    ? state(state.observed.substring(0, state.length) + text)
                    : UNOBSERVED;
        if (state.length != text.length() || !state.observed.equals(text)) return null;
        return isRead(operation) ? state : state(text(operations.get(operation).second()));
    }

    @Override
    public boolean isRead(int operation) {
        return operations.get(operation).kind() == RegisterOperationKind.READ;
    }

    @Override
    public boolean isBlindWrite(int operation) {
        return operations.get(operation).kind() == RegisterOperationKind.WRITE;
    }

    @Override
    public boolean overwrites(int operation) {
        return isBlindWrite(operation) && !history.isAppend(operations.get(operation).index());
    }

    @Override
    public boolean isObservable(Prefix state) {
        return !state.equals(UNOBSERVED);
    }

    @Override
    public Value effect(int operation) {
        HistoryOperation o = operations.get(operation);
        return Value.vector(Value.of(function(operation)), o.first(), o.second());
    }

    private String function(int operation) {
        return switch (operations.get(operation).kind()) {
            case READ -> "read";
            case WRITE -> overwrites(operation) ? "write" : "append";
            case CAS -> "cas";
        };
    }

    @Override
    public String describe(int operation) {
        HistoryOperation o = operations.get(operation);
        return function(operation)
                + " "
                + o.first().abbreviated()
                + (o.kind() == RegisterOperationKind.CAS ? " -> " + o.second().abbreviated() : "");
    }

    @Override
    public String describeState(Prefix state, List<Integer> order) {
        StringBuilder text = new StringBuilder(text(history.value(history.initial())));
        for (int operation : order) {
            HistoryOperation o = operations.get(operation);
            if (!history.isAppend(o.index())) text.setLength(0);
            text.append(
                    o.kind() == RegisterOperationKind.CAS
                            ? text(o.second())
                            : texts.get(operation));
        }
        Value value =
                isList
                        ? new Value.VectorValue(
                                text.toString().lines().<Value>map(Value.Symbol::new).toList())
                        : Value.of(text.toString());
        return "the value is " + value.abbreviated();
    }
}
