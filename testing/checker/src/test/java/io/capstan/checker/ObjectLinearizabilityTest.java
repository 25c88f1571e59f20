package io.capstan.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.counter.CounterChecker;
import io.capstan.checker.counter.CounterGuarantee;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.io.HistoryReadResult;
import io.capstan.checker.io.HistoryReader;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.LinearizabilityChecker;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.queue.QueueChecker;
import io.capstan.checker.queue.QueueGuarantee;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Compares the checkers of locks, queues, counters and appends with a search that tries every
/// order.
class ObjectLinearizabilityTest {
    private static final int HISTORIES = Integer.getInteger("capstan.histories", 120);

    private record Call(String function, String argument) {}

    private record Effect(String state, String result) {}

    private record Observed(Call call, String result, OperationSpan span) {}

    private interface Check {
        Verdict of(String history) throws MalformedHistoryException;
    }

    @Test
    void aMutexAgrees() throws MalformedHistoryException {
        agree(
                List.of("acquire", "release"),
                1,
                text -> HistoryText.check(OperationWorkload.MUTEX, text).verdict());
    }

    @Test
    void aQueueAgreesWithDifferentAndWithRepeatedElements() throws MalformedHistoryException {
        for (int values : List.of(9, 2)) {
            agree(
                    List.of("enqueue", "dequeue"),
                    values,
                    text ->
                            QueueChecker.check(
                                            HistoryText.operations(OperationWorkload.QUEUE, text),
                                            QueueGuarantee.LINEARIZABLE,
                                            CheckLimits.standard())
                                    .verdict());
        }
    }

    @Test
    void aCounterAgrees() throws MalformedHistoryException {
        agree(
                List.of("add", "dec", "read"),
                3,
                text ->
                        CounterChecker.check(
                                        HistoryText.operations(OperationWorkload.COUNTER, text),
                                        0,
                                        CounterGuarantee.LINEARIZABLE,
                                        CheckLimits.standard())
                                .verdict());
    }

    @Test
    void aKeyWithAppendsAgrees() throws MalformedHistoryException {
        HistoryReader reader = new HistoryReader(HistoryWorkload.KV, Value.of(""), Long.MAX_VALUE);
        agree(
                List.of("append", "append", "put", "get", "get"),
                4,
                text -> {
                    var read =
                            (HistoryReadResult.Success)
                                    reader.read(
                                            HistoryText.bytes(text.replace("}", " :key 0}")),
                                            Optional.empty());
                    return LinearizabilityChecker.check(read.history(), CheckLimits.standard());
                });
    }

    private static void agree(List<String> functions, int values, Check check)
            throws MalformedHistoryException {
        int violated = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            List<Observed> history = history(new SplittableRandom(seed), functions, values);
            String text = text(history);
            boolean found = check.of(text) instanceof Verdict.Violated;
            assertThat(found).as(text).isEqualTo(!isLinearizable(history, ""));
            if (found) violated++;
        }
        assertThat(violated).isBetween(HISTORIES / 20, HISTORIES * 19 / 20);
    }

    /// Runs calls one at a time, then gives them times that only roughly agree with that order.
    private static List<Observed> history(
            SplittableRandom random, List<String> functions, int values) {
        List<Observed> history = new ArrayList<>();
        String state = "";
        for (int i = 0; i < 8; i++) {
            Call call =
                    new Call(
                            functions.get(random.nextInt(functions.size())),
                            Integer.toString(1 + i % values));
            Effect effect = run(call, state);
            if (effect == null) continue;
            if (random.nextInt(12) > 0) state = effect.state;
            long invoked = 20L * (i + random.nextInt(6)) + i;
            OperationOutcome outcome =
                    random.nextInt(6) == 0 ? OperationOutcome.INFO : OperationOutcome.OK;
            history.add(
                    new Observed(
                            call,
                            effect.result,
                            OperationSpan.of(
                                    i, outcome, invoked, invoked + 20L * random.nextInt(5) + 10)));
        }
        return history;
    }

    private static @Nullable Effect run(Call call, String state) {
        String value = call.argument;
        return switch (call.function) {
            case "acquire" -> state.isEmpty() ? new Effect("held", "nil") : null;
            case "release" -> state.isEmpty() ? null : new Effect("", "nil");
            case "enqueue", "append" -> new Effect(state + value, "nil");
            case "dequeue" ->
                    state.isEmpty()
                            ? new Effect("", "nil")
                            : new Effect(state.substring(1), state.substring(0, 1));
            case "put" -> new Effect(value, "nil");
            case "get" -> new Effect(state, Value.of(state).toString());
            case "add" -> new Effect(Long.toString(number(state) + number(value)), "nil");
            case "dec" -> new Effect(Long.toString(number(state) - number(value)), "nil");
            default -> new Effect(state, Long.toString(number(state)));
        };
    }

    private static long number(String text) {
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }

    private static boolean isLinearizable(List<Observed> rest, String state) {
        for (Observed next : rest) {
            if (rest.stream().anyMatch(other -> other.span.precedes(next.span))) continue;
            Effect effect = run(next.call, state);
            if (effect == null || (next.span.isOk() && !effect.result.equals(next.result)))
                continue;
            if (isLinearizable(
                    rest.stream().filter(other -> !other.equals(next)).toList(), effect.state))
                return true;
        }
        return rest.stream().noneMatch(each -> each.span.isOk());
    }

    private static String text(List<Observed> history) {
        TreeMap<Long, String> events = new TreeMap<>();
        for (int process = 0; process < history.size(); process++) {
            Observed each = history.get(process);
            String function = each.call.function;
            boolean quoted = function.equals("append") || function.equals("put");
            events.put(
                    each.span.invoked(),
                    HistoryText.event(
                            process,
                            "invoke",
                            function,
                            quoted ? Value.of(each.call.argument) : each.call.argument));
            if (each.span.isOk())
                events.put(
                        each.span.completed(),
                        HistoryText.event(process, "ok", function, each.result));
        }
        return String.join("", events.values());
    }
}
