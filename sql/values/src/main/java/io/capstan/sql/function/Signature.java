package io.capstan.sql.function;

import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// The name, parameters and result of a function. It is written with the names of `pg_type`:
///
/// ```
/// lpad(text, int4, text?) text               the last argument is optional
/// concat(any...) text                        one or more arguments
/// jsonb_each(jsonb) (key text, value jsonb)  named result columns
/// ```
public record Signature(
        String name,
        List<Part> parameters,
        int requiredCount,
        boolean isVariadic,
        List<Part> results) {
    /// A parameter or a result column. The name may be empty.
    public record Part(String name, DeclaredType type) {}

    static Signature parse(String text) {
        int open = text.indexOf('(');
        int close = text.indexOf(')');
        String list = text.substring(open + 1, close);
        String required = list.replace("?", "");
        List<Part> parameters = parts(required.replace("...", ""));
        int optionalCount = list.length() - required.length();
        List<Part> results = parts(text.substring(close + 1).replace('(', ' ').replace(')', ' '));
        return new Signature(
                text.substring(0, open),
                parameters,
                parameters.size() - optionalCount,
                list.contains("..."),
                results);
    }

    /// With one parameter without a name for each type.
    public static Signature of(String name, List<DeclaredType> parameters, DeclaredType result) {
        return new Signature(
                name,
                parameters.stream().map(type -> new Part("", type)).toList(),
                parameters.size(),
                false,
                List.of(new Part("", result)));
    }

    Signature mapTypes(UnaryOperator<SqlType> change) {
        UnaryOperator<Part> changed = part -> new Part(part.name(), part.type().map(change));
        return new Signature(
                name,
                parameters.stream().map(changed).toList(),
                requiredCount,
                isVariadic,
                results.stream().map(changed).toList());
    }

    public boolean accepts(int argumentCount) {
        return argumentCount >= requiredCount && (isVariadic || argumentCount <= parameters.size());
    }

    public DeclaredType parameter(int index) {
        return parameters.get(Math.min(index, parameters.size() - 1)).type();
    }

    private static List<Part> parts(String list) {
        if (list.isBlank()) return List.of();
        var parts = new ArrayList<Part>();
        for (String part : list.split(",", -1)) {
            String[] words = part.strip().split(" ", -1);
            parts.add(
                    new Part(
                            words.length > 1 ? words[0] : "",
                            DeclaredType.parse(words[words.length - 1])));
        }
        return List.copyOf(parts);
    }
}
