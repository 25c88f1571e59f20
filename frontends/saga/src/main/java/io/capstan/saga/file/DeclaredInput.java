package io.capstan.saga.file;

import io.capstan.client.saga.SagaValue;
import io.capstan.saga.json.JsonValues;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// One entry of a file's `inputs`: `price: number`, or `price: {type: number, default: 400}`.
record DeclaredInput(String name, Type type, Optional<SagaValue> byDefault, int line) {
    enum Type {
        TEXT(SagaValue.Text.class, "a text"),
        NUMBER(SagaValue.Decimal.class, "a number such as 12.50"),
        BOOLEAN(SagaValue.Bool.class, "true or false"),
        JSON(SagaValue.class, "valid JSON");

        private final Class<? extends SagaValue> values;
        private final String description;

        Type(Class<? extends SagaValue> values, String description) {
            this.values = values;
            this.description = description;
        }
    }

    static DeclaredInput read(String name, YamlValue entry) {
        if (!name.matches("[^.{}$=\\s]+"))
            throw entry.error("'" + name + "' cannot name an input; use letters, digits and _");
        if (!entry.isMapping())
            return new DeclaredInput(name, type(entry), Optional.empty(), entry.line());
        YamlFields fields = entry.fields("an input", "type", "default");
        Type type = type(fields.required("type"));
        Optional<SagaValue> byDefault =
                fields.optional("default")
                        .map(value ->
                                type == Type.TEXT
                                        ? new SagaValue.Text(value.text())
                                        : value.json(YamlValue::text));
        DeclaredInput input = new DeclaredInput(name, type, byDefault, entry.line());
        byDefault.ifPresent(input::check);
        return input;
    }

    private static Type type(YamlValue word) {
        String given = word.isNull() || word.isList() ? "" : word.text();
        return Arrays.stream(Type.values())
                .filter(type -> type.name().toLowerCase(Locale.ROOT).equals(given))
                .findFirst()
                .orElseThrow(() ->
                        word.error(
                                "the type of an input is text, number, boolean or json; a default"
                                        + " is written as {type: text, default: Lisbon}"));
    }

    /// A value from the command line.
    SagaValue parse(String text) {
        if (type == Type.TEXT) return new SagaValue.Text(text);
        return JsonValues.tryParse(text).orElseThrow(this::wrongType);
    }

    void check(SagaValue value) {
        if (!type.values.isInstance(value)) throw wrongType();
    }

    /// It does not quote the value, which may be a secret.
    private MalformedFileException wrongType() {
        return new MalformedFileException(
                line, "the input " + name + " must be " + type.description);
    }
}
