package io.capstan.verify.transaction;

import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.core.random.Randomness;
import io.capstan.core.transaction.Isolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Elle's workload: transactions read lists and append unique numbers to them. A new group of keys
/// begins every [#GROUP_NANOS], which keeps the lists short.
record ListAppendWorkload(Isolation isolation) implements TransactionWorkload {
    private static final long GROUP_NANOS = 3_000_000_000L;
    private static final int KEYS = 10;
    private static final int MAX_STEPS = 4;
    private static final double LOCKING_APPENDS = 0.25;
    private static final String APPEND = "append";

    /// A read if it has no element.
    private record ListStep(String key, Value element, boolean locks) {
        static ListStep read(String key) {
            return new ListStep(key, Value.nil(), false);
        }

        Value recorded(Value argument) {
            return Value.vector(
                    new Value.Keyword(element.isNil() ? "r" : APPEND), Value.of(key), argument);
        }

        Value run(Rows rows) {
            if (locks) rows.lock(key);
            if (!element.isNil()) {
                rows.append(key, element + "\n");
                return recorded(element);
            }
            String list = rows.getAll(List.of(key)).getOrDefault(key, "");
            return recorded(vector(list.lines().map(each -> Value.of(Long.parseLong(each)))));
        }
    }

    @Override
    public OperationWorkload kind() {
        return OperationWorkload.LIST_APPEND;
    }

    @Override
    public IsolationLevel expectedLevel() {
        return switch (isolation) {
            case SERIALIZABLE -> IsolationLevel.SERIALIZABLE;
            case SNAPSHOT -> IsolationLevel.SNAPSHOT_ISOLATION;
            case READ_COMMITTED -> IsolationLevel.READ_COMMITTED;
        };
    }

    @Override
    public Map<String, String> initialRows() {
        return new TreeMap<>();
    }

    @Override
    public Program next(Randomness random, boolean readOnly, long nanos, LongSupplier unique) {
        String group = "list" + nanos / GROUP_NANOS;
        int count = 2 + random.below(MAX_STEPS - 1);
        int certainAppend = random.below(count);
        List<ListStep> steps = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String key = group + "." + random.below(KEYS);
            boolean appends = !readOnly && (i == certainAppend || random.nextBoolean());
            steps.add(
                    appends
                            ? new ListStep(
                                    key,
                                    Value.of(unique.getAsLong()),
                                    random.chance(LOCKING_APPENDS))
                            : ListStep.read(key));
        }
        return program(group, readOnly, steps);
    }

    @Override
    public Program readAll(String group) {
        return program(
                group,
                true,
                IntStream.range(0, KEYS)
                        .mapToObj(key -> ListStep.read(group + "." + key))
                        .toList());
    }

    private static Program program(String group, boolean readOnly, List<ListStep> steps) {
        return new Program(
                group,
                readOnly,
                "txn",
                vector(steps.stream().map(step -> step.recorded(step.element()))),
                rows -> {
                    List<Value> results = new ArrayList<>();
                    for (ListStep step : steps) results.add(step.run(rows));
                    return new Value.VectorValue(results);
                });
    }

    /// The recorded steps of a transaction without its reads.
    static List<Value> appendsOf(Value steps) {
        return ((Value.VectorValue) steps)
                .elements().stream()
                        .filter(step ->
                                ((Value.VectorValue) step)
                                        .elements()
                                        .getFirst()
                                        .equals(new Value.Keyword(APPEND)))
                        .toList();
    }

    private static Value vector(Stream<Value> elements) {
        return new Value.VectorValue(elements.toList());
    }
}
