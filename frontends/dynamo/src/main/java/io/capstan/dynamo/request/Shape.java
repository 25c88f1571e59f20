package io.capstan.dynamo.request;

import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The kind and the constraints of a parameter. All violations of a request are reported together,
/// in DynamoDB's words.
@FunctionalInterface
public interface Shape {
    /// The most violations that an error lists.
    int MAX_VIOLATIONS = 10;

    Shape ANY = (_, _, _) -> {};
    Shape BOOL = (value, _, _) -> ValueJson.as(Json.Bool.class, value);
    Shape TEXT = text(0, Integer.MAX_VALUE);

    /// `value` is not null. Throws for JSON of the wrong kind.
    void check(Json value, String path, List<String> violations);

    record Member(String name, Shape shape, boolean isRequired) {}

    static Member required(String name, Shape shape) {
        return new Member(name, shape, true);
    }

    static Member optional(String name, Shape shape) {
        return new Member(name, shape, false);
    }

    default Input checked(Json request) {
        List<String> violations = new ArrayList<>();
        check(request, "", violations);
        if (violations.isEmpty()) return new Input((Json.Obj) request);
        throw ApiException.validation(
                violations.size()
                        + " validation error"
                        + (violations.size() > 1 ? "s" : "")
                        + " detected: "
                        + String.join("; ", violations));
    }

    /// Unknown members are ignored.
    static Shape structure(Member... members) {
        return (value, path, violations) -> {
            Json.Obj object = ValueJson.as(Json.Obj.class, value);
            for (Member member : members) {
                Json found = Objects.requireNonNullElse(object.get(member.name()), Json.NULL);
                if (found instanceof Json.Null && !member.isRequired()) continue;
                String name =
                        Character.toLowerCase(member.name().charAt(0)) + member.name().substring(1);
                present(
                        member.shape(),
                        found,
                        path.isEmpty() ? name : path + "." + name,
                        violations);
            }
        };
    }

    private static void present(Shape shape, Json value, String path, List<String> violations) {
        if (value instanceof Json.Null) violate(value, path, "not be null", violations);
        else shape.check(value, path, violations);
    }

    static Shape list(Shape element, int min, int max) {
        return (value, path, violations) -> {
            List<Json> elements = ValueJson.as(Json.Arr.class, value).elements();
            checkLength(elements.size(), min, max, value, path, violations);
            for (int i = 0; i < elements.size(); i++)
                present(element, elements.get(i), path + "." + (i + 1) + ".member", violations);
        };
    }

    static Shape list(Shape element, int min) {
        return list(element, min, Integer.MAX_VALUE);
    }

    static Shape map(Shape member) {
        return (value, path, violations) ->
                ValueJson.as(Json.Obj.class, value)
                        .members()
                        .forEach((key, each) ->
                                present(member, each, path + "." + key + ".member", violations));
    }

    static Shape text(int min, int max) {
        return (value, path, violations) ->
                checkLength(
                        ValueJson.as(Json.Str.class, value).value().length(),
                        min,
                        max,
                        value,
                        path,
                        violations);
    }

    /// The name of a table or an index.
    static Shape name() {
        return (value, path, violations) -> {
            String name = ValueJson.as(Json.Str.class, value).value();
            if (name.isEmpty()
                    || !name.chars()
                            .allMatch(c ->
                                    c < 128
                                            && (Character.isLetterOrDigit(c)
                                                    || c == '_'
                                                    || c == '.'
                                                    || c == '-')))
                violate(
                        value,
                        path,
                        "satisfy regular expression pattern: [a-zA-Z0-9_.-]+",
                        violations);
            checkLength(name.length(), 3, 255, value, path, violations);
        };
    }

    static Shape choice(String... names) {
        List<String> choices = List.of(names);
        return (value, path, violations) -> {
            if (!choices.contains(ValueJson.as(Json.Str.class, value).value()))
                violate(value, path, "satisfy enum value set: " + choices, violations);
        };
    }

    static Shape number(long min, long max) {
        return (value, path, violations) -> {
            long number = Input.numberOf(value);
            if (number < min)
                violate(value, path, "have value greater than or equal to " + min, violations);
            if (number > max)
                violate(value, path, "have value less than or equal to " + max, violations);
        };
    }

    private static void checkLength(
            int length, int min, int max, Json value, String path, List<String> violations) {
        if (length < min)
            violate(value, path, "have length greater than or equal to " + min, violations);
        if (length > max)
            violate(value, path, "have length less than or equal to " + max, violations);
    }

    private static void violate(Json value, String path, String rule, List<String> violations) {
        if (violations.size() == MAX_VIOLATIONS) return;
        String text =
                value instanceof Json.Str(String string) ? string : JsonText.print(value).utf8();
        String shown =
                value instanceof Json.Null
                        ? "null"
                        : "'" + text.substring(0, Math.min(text.length(), 2048)) + "'";
        violations.add(
                "Value "
                        + shown
                        + " at '"
                        + path
                        + "' failed to satisfy constraint: Member must "
                        + rule);
    }
}
