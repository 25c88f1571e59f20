package io.capstan.cli.saga;

import io.capstan.cli.common.TextTable;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.StepStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Sagas as text for people.
final class SagaText {
    /// The rest of a result is only in the JSON.
    private static final int MAX_RESULT_LENGTH = 200;

    private SagaText() {}

    static List<String> list(List<SagaStatus> sagas) {
        if (sagas.isEmpty()) return List.of("there are no sagas");
        TextTable rows =
                new TextTable("SAGA", "NAME", "STATE", "STEPS", "OWNER", "STARTED", "DETAIL");
        for (SagaStatus saga : sagas)
            rows.row(
                    saga.id(),
                    saga.name(),
                    word(saga.state()),
                    saga.stepsDone() + " of " + saga.steps().size(),
                    saga.owner(),
                    time(saga.started()),
                    (saga.needsDecision() ? "needs a decision: " : "") + printable(saga.detail()));
        return rows.lines();
    }

    static List<String> details(SagaStatus saga) {
        TextTable facts = new TextTable("saga", saga.id());
        facts.row("name", saga.name());
        facts.row("state", state(saga));
        facts.row("started", time(saga.started()) + " by " + saga.owner());
        facts.row(
                saga.state().hasEnded() ? "ended" : "updated",
                time(saga.updated()) + " on " + saga.node());
        TextTable steps = new TextTable("STEP", "STATE", "ATTEMPTS", "RESULT");
        for (StepStatus step : saga.steps())
            steps.row(step.name(), word(step.state()), "" + step.attempts(), outcome(step));
        List<String> lines = new ArrayList<>(facts.lines());
        lines.add("");
        lines.addAll(steps.lines());
        lines.add("");
        saga.timeline().forEach(event -> lines.add(line(saga, event)));
        lines.addAll(choices(saga));
        return lines;
    }

    private static String outcome(StepStatus step) {
        String next = step.nextAttempt().map(at -> "; next attempt at " + time(at)).orElse("");
        if (!step.error().isEmpty()) return printable(step.error()) + next;
        String result = printable(step.result().map(SagaValue::toJson).orElse(""));
        return result.codePointCount(0, result.length()) <= MAX_RESULT_LENGTH
                ? result
                : result.substring(0, result.offsetByCodePoints(0, MAX_RESULT_LENGTH)) + "...";
    }

    /// The last lines of a command that starts, controls or follows a saga.
    static List<String> conclusion(SagaStatus saga) {
        List<String> lines = new ArrayList<>(List.of("saga " + saga.id() + ": " + state(saga)));
        lines.addAll(choices(saga));
        return lines;
    }

    private static String state(SagaStatus saga) {
        boolean isCompensated = saga.state().hasEnded() && saga.state() != SagaState.DONE;
        return word(saga.state())
                + (isCompensated ? " and compensated" : "")
                + (saga.needsDecision() ? ", needs a decision" : "")
                + (saga.detail().isEmpty() ? "" : ": " + printable(saga.detail()));
    }

    private static List<String> choices(SagaStatus saga) {
        if (!saga.needsDecision()) return List.of();
        return List.of(
                "",
                "once the cause is removed:    capstan saga resume " + saga.id(),
                "if you have done it yourself: capstan saga resume --skip " + saga.id());
    }

    /// ` 1.250 s n2 hotel failed: no room`, in columns that fit all events of the saga.
    static String line(SagaStatus saga, SagaEvent event) {
        int width = saga.steps().stream().mapToInt(step -> step.name().length()).max().orElse(1);
        return String.format(
                Locale.ROOT,
                "%9.3f s  %s  %s  %s%s",
                Duration.between(saga.started(), event.time()).toMillis() / 1e3,
                event.node(),
                event.step() + " ".repeat(Math.max(0, width - event.step().length())),
                word(event.kind()).replaceFirst("^step_", "").replace('_', ' '),
                event.detail().isEmpty() ? "" : ": " + printable(event.detail()));
    }

    static List<String> plan(SagaDefinition definition) {
        TextTable rows = new TextTable("STEP", "AFTER", "DOES", "COMPENSATION");
        for (SagaStep step : definition.steps())
            rows.row(
                    step.name() + (step.isPivot() ? " (pivot)" : ""),
                    step.after().isEmpty() ? "-" : String.join(", ", step.after()),
                    describe(step.action()),
                    step.compensation().map(SagaText::describe).orElse("-"));
        return rows.lines();
    }

    static String describe(SagaAction action) {
        return switch (action) {
            case SagaAction.Http http -> http.method() + " " + http.url();
            case SagaAction.Sql sql -> "SQL in " + sql.database();
            case SagaAction.Transaction _ -> "transaction";
        };
    }

    /// What a service has answered must not control the terminal.
    static String printable(String text) {
        return text.replaceAll("\\p{Cc}+", " ");
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
