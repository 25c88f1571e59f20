package io.capstan.sql.plan;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A plan as EXPLAIN shows it in JSON and YAML, with PostgreSQL's names for the properties. It is
/// made of the lines of a [PlanPrinter], so all formats tell the same.
public final class PlanDocument {
    private static final String ARROW = "->  ";
    private static final String NAME = "(\"(?:[^\"]|\"\")*\"|\\S+)";
    private static final Pattern STEP =
            Pattern.compile(
                    "(.*?)( Backward)?(?: using "
                            + NAME
                            + ")?(?: on "
                            + NAME
                            + "(?: "
                            + NAME
                            + ")?)?"
                            + "(?:  \\(cost=(\\S+)\\.\\.(\\S+) rows=(\\S+) width=(\\d+)\\))?"
                            + "(?: \\((?:actual rows=(\\d+) loops=(\\d+)|(never executed))\\))?");

    /// Values are strings, numbers, booleans, maps like this one, and lists.
    private final Map<String, Object> top = new LinkedHashMap<>();

    private final List<String> lines;
    private int next;

    public PlanDocument(List<String> lines) {
        this.lines = lines;
        top.put("Plan", step(null));
    }

    public void add(String name, BigDecimal value) {
        top.put(name, value);
    }

    private Map<String, Object> step(@Nullable String relationship) {
        String line = lines.get(next++);
        int depth = relationship == null ? -1 : indent(line);
        Map<String, Object> step =
                heading(
                        relationship == null ? line : line.substring(depth + ARROW.length()),
                        relationship);
        List<Object> inputs = new ArrayList<>();
        boolean inSubplan = false;
        while (next < lines.size() && indent(lines.get(next)) > depth) {
            String text = lines.get(next).strip();
            if (text.startsWith(ARROW)) {
                inputs.add(step(inSubplan ? "SubPlan" : inputs.isEmpty() ? "Outer" : "Inner"));
                continue;
            }
            next++;
            inSubplan |= text.startsWith("SubPlan ");
            int colon = text.indexOf(": ");
            if (colon > 0) step.put(text.substring(0, colon), text.substring(colon + 2));
        }
        if (!inputs.isEmpty()) step.put("Plans", inputs);
        return step;
    }

    private static int indent(String line) {
        return line.length() - line.stripLeading().length();
    }

    private static Map<String, Object> heading(String title, @Nullable String relationship) {
        Map<String, Object> step = new LinkedHashMap<>();
        Matcher parts = STEP.matcher(title);
        String type = parts.matches() ? parts.group(1) : title;
        boolean writes = type.matches("Insert|Update|Delete|Merge");
        step.put("Node Type", writes ? "ModifyTable" : type);
        if (writes) step.put("Operation", type);
        if (relationship != null) step.put("Parent Relationship", relationship);
        step.put("Parallel Aware", false);
        step.put("Async Capable", false);
        if (!parts.matches()) return step;
        if (parts.group(3) != null) {
            step.put("Scan Direction", parts.group(2) == null ? "Forward" : "Backward");
            step.put("Index Name", unquote(parts.group(3)));
        }
        if (parts.group(4) != null) {
            step.put("Relation Name", unquote(parts.group(4)));
            step.put("Alias", unquote(parts.group(parts.group(5) == null ? 4 : 5)));
        }
        List<String> numbers =
                List.of(
                        "Startup Cost",
                        "Total Cost",
                        "Plan Rows",
                        "Plan Width",
                        "Actual Rows",
                        "Actual Loops");
        for (int i = 0; i < numbers.size(); i++) {
            if (parts.group(6 + i) != null)
                step.put(numbers.get(i), new BigDecimal(parts.group(6 + i)));
            else if (i >= 4 && parts.group(12) != null) step.put(numbers.get(i), BigDecimal.ZERO);
        }
        return step;
    }

    private static String unquote(String name) {
        return name.startsWith("\"")
                ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                : name;
    }

    public String json() {
        return json(List.of(top), "");
    }

    private static String json(Object value, String indent) {
        String inner = indent + "  ";
        return switch (value) {
            case List<?> list ->
                    list.stream()
                            .map(each -> inner + json(each, inner))
                            .collect(Collectors.joining(",\n", "[\n", "\n" + indent + "]"));
            case Map<?, ?> map ->
                    map.entrySet().stream()
                            .map(each ->
                                    inner
                                            + scalar(each.getKey())
                                            + ": "
                                            + json(each.getValue(), inner))
                            .collect(Collectors.joining(",\n", "{\n", "\n" + indent + "}"));
            default -> scalar(value);
        };
    }

    public String yaml() {
        return "- " + yaml(top, "  ").stripLeading();
    }

    private static String yaml(Object value, String indent) {
        return switch (value) {
            case List<?> list ->
                    list.stream()
                            .map(each ->
                                    "\n" + indent + "- " + yaml(each, indent + "  ").stripLeading())
                            .collect(Collectors.joining());
            case Map<?, ?> map ->
                    map.entrySet().stream()
                            .map(each ->
                                    "\n"
                                            + indent
                                            + each.getKey()
                                            + ": "
                                            + yaml(each.getValue(), indent + "  "))
                            .collect(Collectors.joining());
            default -> scalar(value);
        };
    }

    private static String scalar(Object value) {
        if (!(value instanceof String text)) return value.toString();
        var quoted = new StringBuilder("\"");
        text.chars()
                .forEach(c ->
                        quoted.append(
                                c < ' '
                                        ? String.format(Locale.ROOT, "\\u%04x", c)
                                        : c == '"' || c == '\\'
                                                ? "\\" + (char) c
                                                : String.valueOf((char) c)));
        return quoted.append('"').toString();
    }
}
