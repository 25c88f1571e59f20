package io.capstan.saga.engine.step;

import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.Template;
import io.capstan.saga.store.SagaId;
import io.capstan.saga.store.SagaPlan;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Puts the values of a saga into the templates of one step. A value is never parsed again, so it
/// cannot become a part of a URL's or a body's structure.
final class Values {
    /// A text or a body that grows larger denies its step.
    private static final int MAX_CHARACTERS = 1 << 20;

    private final SagaPlan plan;
    private final int step;
    private SagaValue.Fields results;
    private SagaValue.Fields ownResult = SagaValue.Fields.NONE;
    private long characters;

    Values(SagaPlan plan, int step, SagaValue.Fields results) {
        this.plan = plan;
        this.step = step;
        this.results = results;
    }

    /// Adds a field to the result of a database step. The rest of its transaction can use it.
    void addToResult(String name, SagaValue value) {
        String self = plan.step(step).name();
        ownResult = ownResult.with(name, value);
        SagaValue.Fields visible =
                results.get(self).orElse(null) instanceof SagaValue.Fields earlier
                        ? earlier
                        : SagaValue.Fields.NONE;
        results = results.with(self, visible.with(name, value));
    }

    SagaValue.Fields result() {
        return ownResult;
    }

    /// A null cannot be a part of a text.
    String text(String template) {
        return text(Template.parse(template), UnaryOperator.identity());
    }

    String text(Template template, UnaryOperator<String> encoding) {
        StringBuilder text = new StringBuilder(template.literals().getFirst());
        for (int i = 0; i < template.references().size(); i++) {
            Template.Reference reference = template.references().get(i);
            SagaValue value = find(reference);
            if (value instanceof SagaValue.Null)
                throw StepFailure.denied(reference + " is null").at(reference);
            text.append(encoding.apply(value.toText())).append(template.literals().get(i + 1));
        }
        return text.toString();
    }

    /// A template that is one reference gives that value, whatever its type.
    SagaValue value(String template) {
        Template parsed = Template.parse(template);
        return parsed.isOneValue()
                ? find(parsed.references().getFirst())
                : new SagaValue.Text(text(parsed, UnaryOperator.identity()));
    }

    SagaValue json(SagaValue template) {
        return switch (template) {
            case SagaValue.Null _, SagaValue.Bool _, SagaValue.Decimal _ -> template;
            case SagaValue.Text text -> value(text.value());
            case SagaValue.Items list ->
                    new SagaValue.Items(list.items().stream().map(this::json).toList());
            case SagaValue.Fields object -> {
                Map<String, SagaValue> fields = new TreeMap<>(object.fields());
                fields.replaceAll((_, field) -> json(field));
                yield new SagaValue.Fields(fields);
            }
        };
    }

    SagaValue find(Template.Reference reference) {
        List<String> path = reference.path();
        SagaValue value =
                reference.isInput() ? plan.input() : reference.isResult() ? results : ofSaga();
        for (String name : path.subList(1, path.size()))
            value = value.get(name).orElseThrow(() -> missing(reference).at(reference));
        characters += value.toText().length();
        if (characters > MAX_CHARACTERS)
            throw StepFailure.denied("its values have more than " + MAX_CHARACTERS + " characters");
        return value;
    }

    private SagaValue ofSaga() {
        return SagaValue.Fields.NONE
                .with("id", new SagaValue.Text(SagaId.parse(plan.id()).name()))
                .with("key", new SagaValue.Text(plan.key(step)));
    }

    private static StepFailure missing(Template.Reference reference) {
        return StepFailure.denied(
                (reference.isInput() ? "the input" : "the result of " + reference.path().get(1))
                        + " has no value for "
                        + reference);
    }
}
