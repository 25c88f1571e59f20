package io.capstan.saga.file;

import io.capstan.client.saga.InvalidSagaException;
import io.capstan.client.saga.RetryPolicy;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaStep;
import io.capstan.core.field.Fields;
import io.capstan.core.request.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the steps of a file, and turns their nesting into what each one waits for.
///
/// With `a`, then `parallel` of `b` and `steps: [c, d]`, then `e`: `b` and `c` wait for `a`, `d`
/// for `c`, and `e` for `b` and `d`.
final class StepReader {
    /// Where a step is in the file.
    record StepLines(int step, Optional<Integer> compensation, List<ActionReader.Use> uses) {
        /// The line that a refusal of the step is about.
        int lineOf(Fields place) {
            return uses.stream()
                    .filter(use ->
                            place.get(Refusal.SAGA_REFERENCE)
                                    .equals(Optional.of(use.reference().toString())))
                    .map(ActionReader.Use::line)
                    .findFirst()
                    .or(() -> compensation.filter(_ -> place.has(Refusal.IN_COMPENSATION)))
                    .orElse(step);
        }
    }

    private final String database;
    private final RetryPolicy defaultRetry;
    private final Map<String, StepLines> lines = new LinkedHashMap<>();
    private SagaDefinition definition;

    /// `definition` has no steps yet.
    StepReader(SagaDefinition definition, String database, Optional<YamlValue> retry) {
        this.definition = definition;
        this.database = database;
        defaultRetry = retry.map(it -> retry(it, RetryPolicy.DEFAULT)).orElse(RetryPolicy.DEFAULT);
    }

    SagaDefinition read(YamlValue steps) {
        sequence(steps, List.of());
        return definition;
    }

    /// By the name of the step.
    Map<String, StepLines> lines() {
        return lines;
    }

    /// Like the next two methods, returns the steps that the following one must wait for.
    private List<String> sequence(YamlValue list, List<String> after) {
        List<String> last = after;
        for (YamlValue item : steps(list)) last = item(item, last);
        return last;
    }

    private List<String> parallel(YamlValue list, List<String> after) {
        List<String> last = new ArrayList<>();
        for (YamlValue item : steps(list)) last.addAll(item(item, after));
        return last;
    }

    private List<String> item(YamlValue item, List<String> after) {
        if (item.entries().containsKey("parallel"))
            return parallel(item.fields("a group", "parallel").required("parallel"), after);
        if (item.entries().containsKey("steps"))
            return sequence(item.fields("a group", "steps").required("steps"), after);
        return List.of(add(item, after));
    }

    private static List<YamlValue> steps(YamlValue list) {
        List<YamlValue> items = list.items();
        if (items.isEmpty()) throw list.error("this list needs at least one step");
        return items;
    }

    private String add(YamlValue item, List<String> after) {
        YamlFields fields =
                item.fields(
                        "a step",
                        ActionReader.keysAnd(
                                "name", "compensate", "pivot", "retry", "deadline", "parallel"));
        ActionReader actions = new ActionReader(database);
        SagaStep step = step(fields, actions).startingAfter(after);
        Optional<Integer> compensation = fields.optional("compensate").map(YamlValue::line);
        StepLines where = new StepLines(item.line(), compensation, actions.uses());
        try {
            definition = definition.with(step);
        } catch (InvalidSagaException e) {
            String refusal = String.valueOf(e.getMessage());
            throw new MalformedFileException(where.lineOf(e.place()), refusal);
        }
        lines.put(step.name(), where);
        return step.name();
    }

    private SagaStep step(YamlFields fields, ActionReader actions) {
        YamlValue name = fields.required("name");
        SagaStep step =
                name.check(() -> SagaStep.of(name.text(), actions.read(fields)))
                        .withRetry(
                                fields.optional("retry")
                                        .map(retry -> retry(retry, defaultRetry))
                                        .orElse(defaultRetry));
        for (YamlValue undo : fields.optional("compensate").stream().toList())
            step =
                    step.compensatedBy(
                            actions.read(undo.fields("'compensate'", ActionReader.keysAnd())));
        SagaStep complete =
                fields.optional("pivot").filter(YamlValue::bool).isPresent()
                        ? step.asPivot()
                        : step;
        return fields.optional("deadline")
                .map(time -> time.check(() -> complete.withDeadline(time.duration())))
                .orElse(complete);
    }

    /// A pause that is left out gives way to the one that is given.
    private static RetryPolicy retry(YamlValue retry, RetryPolicy usual) {
        YamlFields fields = retry.fields("'retry'", "attempts", "first_pause", "longest_pause");
        int attempts = fields.optional("attempts").map(YamlValue::count).orElse(usual.attempts());
        Optional<Duration> longest = fields.optional("longest_pause").map(YamlValue::duration);
        Duration first =
                fields.optional("first_pause")
                        .map(YamlValue::duration)
                        .orElse(
                                Collections.min(
                                        List.of(
                                                usual.firstPause(),
                                                longest.orElse(usual.firstPause()))));
        Duration usualLongest = Collections.max(List.of(first, usual.longestPause()));
        return retry.check(() -> new RetryPolicy(attempts, first, longest.orElse(usualLongest)));
    }
}
