package io.capstan.client.saga;

import io.capstan.core.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A text with references to values. `literals` has one more element than `references`, and they
/// alternate: `seat/${input.flight}` is `["seat/", ""]` and `[input.flight]`.
///
/// | reference | value |
/// | --- | --- |
/// | `${input.NAME}` | of the saga's input; `.NAME` and `.0` go on into objects and lists |
/// | `${steps.STEP.NAME}` | of the result of a step |
/// | `${saga.id}` | the id of the saga |
/// | `${saga.key}` | the idempotency key of the step's action, also in its compensation |
///
/// `$${` stands for `${`. A value is never read as a template again.
@Internal
public record Template(List<String> literals, List<Reference> references) {
    private static final Pattern REFERENCE =
            Pattern.compile("saga\\.(id|key)|input|(input|steps)(\\.[^.{}$\\s]++){1,32}");

    public record Reference(List<String> path) {
        public boolean isInput() {
            return path.getFirst().equals("input");
        }

        public boolean isResult() {
            return path.getFirst().equals("steps");
        }

        public boolean isResultOf(String step) {
            return isResult() && path.get(1).equals(step);
        }

        @Override
        public String toString() {
            return "${" + String.join(".", path) + "}";
        }
    }

    public static Template parse(String text) {
        List<String> literals = new ArrayList<>();
        List<Reference> references = new ArrayList<>();
        StringBuilder literal = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            if (text.startsWith("$${", at)) {
                literal.append("${");
                at += 3;
            } else if (text.startsWith("${", at)) {
                int end = text.indexOf('}', at);
                if (end < 0)
                    throw new InvalidSagaException(
                            "'" + text + "' has ${ without }; write $${ for these characters");
                references.add(reference(text.substring(at + 2, end)));
                literals.add(literal.toString());
                literal.setLength(0);
                at = end + 1;
            } else literal.append(text.charAt(at++));
        }
        literals.add(literal.toString());
        return new Template(List.copyOf(literals), List.copyOf(references));
    }

    private static Reference reference(String path) {
        InvalidSagaException.unless(
                REFERENCE.matcher(path).matches(),
                "${"
                        + path
                        + "} names no value; use ${input.NAME}, ${steps.STEP.NAME}, ${saga.id} or"
                        + " ${saga.key}");
        return new Reference(List.of(path.split("\\.")));
    }

    /// Whether it is one reference and nothing else. Its value then keeps its type.
    public boolean isOneValue() {
        return literals.equals(List.of("", ""));
    }
}
