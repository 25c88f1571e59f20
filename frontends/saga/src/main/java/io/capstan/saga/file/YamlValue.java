package io.capstan.saga.file;

import io.capstan.client.saga.InvalidSagaException;
import io.capstan.client.saga.SagaValue;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.saga.json.JsonValues;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/// A value in a YAML file. Each method reads it as one type, or throws a [MalformedFileException]
/// with its line.
final class YamlValue {
    /// Aliases let a small file stand for a huge or endless tree. A file is refused once so many
    /// values and characters were read from it, or at this depth.
    private static final int MAX_SIZE = 4 << 20;

    private static final int MAX_DEPTH = 64;

    private static final List<Tag> KNOWN_TAGS =
            List.of(YamlParser.UNQUOTED, Tag.STR, Tag.SEQ, Tag.MAP);

    /// What all values of a file share.
    private static final class Reading {
        final SortedSet<Integer> linesWithIdLikeNumbers = new TreeSet<>();
        long left = MAX_SIZE;
    }

    private final Node node;
    private final String name;
    private final int line;
    private final int depth;
    private final Reading reading;

    static YamlValue root(Node node) {
        return new YamlValue(node, "the file", node, 0, new Reading());
    }

    /// `start`: its key, if it has one.
    private YamlValue(Node node, String name, Node start, int depth, Reading reading) {
        this.node = node;
        this.name = name;
        this.line = start.getStartMark().getLine() + 1;
        this.depth = depth;
        this.reading = reading;
        reading.left -= 16 + (node instanceof ScalarNode scalar ? scalar.getValue().length() : 0);
        if (reading.left < 0 || depth > MAX_DEPTH)
            throw error("the file is too large or too deep once its aliases are replaced");
        if (!KNOWN_TAGS.contains(node.getTag()))
            throw error(
                    "a saga has no tags such as " + node.getTag() + "; put the value in quotes");
    }

    private YamlValue child(Node value, String childName, Node start) {
        return new YamlValue(value, childName, start, depth + 1, reading);
    }

    int line() {
        return line;
    }

    List<Integer> linesWithIdLikeNumbers() {
        return List.copyOf(reading.linesWithIdLikeNumbers);
    }

    MalformedFileException error(String problem) {
        return new MalformedFileException(line, problem);
    }

    private MalformedFileException expected(String what) {
        return error(name + (isNull() ? " has no value; it" : "") + " must be " + what);
    }

    /// Blames this line for what the model of sagas refuses.
    <T> T check(Supplier<T> construction) {
        try {
            return construction.get();
        } catch (InvalidSagaException e) {
            throw error(String.valueOf(e.getMessage()));
        }
    }

    boolean isMapping() {
        return node instanceof MappingNode;
    }

    boolean isList() {
        return node instanceof SequenceNode;
    }

    boolean isNull() {
        return isUnquoted("|~|null|Null|NULL");
    }

    private boolean isUnquoted(String pattern) {
        return node instanceof ScalarNode scalar
                && node.getTag().equals(YamlParser.UNQUOTED)
                && scalar.getValue().matches(pattern);
    }

    /// A scalar as it was typed.
    String text() {
        if (node instanceof ScalarNode scalar && !isNull()) return scalar.getValue();
        throw expected("a text; put it in quotes");
    }

    boolean bool() {
        if (!isBool()) throw expected("true or false");
        return text().toLowerCase(Locale.ROOT).equals("true");
    }

    private boolean isBool() {
        return isUnquoted("true|True|TRUE|false|False|FALSE");
    }

    int count() {
        if (!(node instanceof ScalarNode scalar) || !scalar.getValue().matches("0|[1-9]\\d{0,8}"))
            throw expected("a whole number, such as 3");
        return Integer.parseInt(text());
    }

    Duration duration() {
        if (!(node instanceof ScalarNode) || isNull()) throw expected("a duration, such as 5s");
        return switch (Durations.parse(text())) {
            case ParseResult.Value<Duration>(Duration time) -> time;
            case ParseResult.Invalid<Duration>(String message) -> throw error(message);
        };
    }

    List<YamlValue> items() {
        if (!(node instanceof SequenceNode list))
            throw expected("a list, whose items begin with '- '");
        return list.getValue().stream()
                .map(item -> child(item, "an item of " + name, item))
                .toList();
    }

    /// In the order of the file, followed by those that `<<` merges in.
    Map<String, YamlValue> entries() {
        if (!(node instanceof MappingNode mapping)) throw expected("a mapping of 'key: value'");
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        for (NodeTuple pair : mapping.getValue()) {
            Node start = pair.getKeyNode();
            String key = child(start, "a key", start).text();
            YamlValue value = child(pair.getValueNode(), "'" + key + "'", start);
            YamlValue earlier = entries.put(key, value);
            if (earlier != null)
                throw value.error("'" + key + "' is repeated; it is also in line " + earlier.line);
        }
        YamlValue merged = entries.remove("<<");
        if (merged != null)
            for (YamlValue other : merged.isList() ? merged.items() : List.of(merged))
                other.entries().forEach(entries::putIfAbsent);
        return entries;
    }

    /// A mapping with no other keys than these. `what` names it for people.
    YamlFields fields(String what, String... keys) {
        return new YamlFields(this, what, List.of(keys));
    }

    /// Without quotes, what JSON reads as a number is one, and so on; `007` and `no` are texts.
    /// `text` reads those.
    SagaValue json(Function<YamlValue, String> text) {
        if (isList())
            return check(() ->
                    new SagaValue.Items(items().stream().map(item -> item.json(text)).toList()));
        if (isMapping()) {
            Map<String, SagaValue> fields = new LinkedHashMap<>();
            entries().forEach((key, value) -> fields.put(key, value.json(text)));
            return check(() -> new SagaValue.Fields(fields));
        }
        if (isNull()) return new SagaValue.Null();
        if (isBool()) return new SagaValue.Bool(bool());
        if (isUnquoted("\\d+[eE]\\d+") && JsonValues.tryParse(text()).isPresent())
            reading.linesWithIdLikeNumbers.add(line);
        return (isUnquoted("-?\\d.*") ? JsonValues.tryParse(text()) : Optional.<SagaValue>empty())
                .orElseGet(() -> new SagaValue.Text(text.apply(this)));
    }
}
