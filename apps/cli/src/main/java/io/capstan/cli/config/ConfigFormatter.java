package io.capstan.cli.config;

import io.capstan.cli.common.JsonText;
import io.capstan.server.config.ConfigError;
import io.capstan.server.config.ConfigFile;
import io.capstan.server.config.ConfigSource;
import io.capstan.server.config.Configuration;
import io.capstan.server.config.Schema;
import io.capstan.server.config.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/// Formats a configuration, for people or as JSON with one object per line.
public final class ConfigFormatter {
    private ConfigFormatter() {}

    /// Every setting, as a file with the same effect. Unset ones are comments, so that derived
    /// defaults still follow the settings that they depend on.
    public static List<String> show(Configuration configuration) {
        List<String> lines = new ArrayList<>();
        lines.add("# The settings that this node would start with. Lines with # are defaults.");
        for (Setting<?> setting : Schema.ALL) {
            lines.add("");
            lines.add("# " + setting.doc());
            lines.add("# " + constraints(setting));
            lines.add(line(configuration, setting));
        }
        return lines;
    }

    private static String constraints(Setting<?> setting) {
        String otherwise =
                setting.defaultText().isEmpty()
                        ? "no default"
                        : "default: " + setting.defaultText();
        String uniform = setting.clusterWide() ? "; must be the same on every node" : "";
        return setting.allowedValues() + "; " + otherwise + uniform + ".";
    }

    private static String line(Configuration configuration, Setting<?> setting) {
        String value = configuration.text(setting).map(ConfigFile::quoteIfNeeded).orElse("");
        String line = setting.key() + " = " + value;
        return switch (configuration.source(setting)) {
            case ConfigSource.Default _ -> ("# " + line).strip();
            case ConfigSource other -> line + "  # from " + other;
        };
    }

    /// Like [#show], with everything known about each setting.
    public static List<String> showJson(Configuration configuration) {
        return Schema.ALL.stream().map(setting -> json(configuration, setting)).toList();
    }

    private static String json(Configuration configuration, Setting<?> setting) {
        StringJoiner fields = new StringJoiner(",", "{", "}");
        fields.add(field("key", Optional.of(setting.key())));
        fields.add(field("value", configuration.text(setting)));
        fields.add(field("source", Optional.of(configuration.source(setting).toString())));
        fields.add(field("default", nonEmpty(setting.defaultText())));
        fields.add(field("takes", Optional.of(setting.allowedValues())));
        fields.add(field("variable", Optional.of(setting.environmentVariable())));
        fields.add(field("flag", nonEmpty(setting.flag())));
        fields.add("\"same_on_every_node\":" + setting.clusterWide());
        fields.add(field("doc", Optional.of(setting.doc())));
        return fields.toString();
    }

    /// The effective differences as `key: left -> right`, in the order of the schema.
    public static List<String> diff(Configuration left, Configuration right, boolean json) {
        List<String> lines = new ArrayList<>();
        for (Setting<?> setting : Schema.ALL) {
            Optional<String> before = left.text(setting);
            Optional<String> after = right.text(setting);
            if (before.equals(after)) continue;
            String people = ": " + before.orElse("none") + " -> " + after.orElse("none");
            lines.add(
                    json
                            ? "{"
                                    + field("key", Optional.of(setting.key()))
                                    + ","
                                    + field("left", before)
                                    + ","
                                    + field("right", after)
                                    + "}"
                            : setting.key() + people);
        }
        return lines;
    }

    /// An error, with its file and line if it has them.
    public static String json(ConfigError mistake) {
        StringJoiner fields = new StringJoiner(",", "{", "}");
        switch (mistake.where()) {
            case ConfigSource.Line(String file, int number) -> {
                fields.add(field("file", Optional.of(file)));
                if (number > 0) fields.add("\"line\":" + number);
            }
            case ConfigSource.Default other -> fields.add(source(other));
            case ConfigSource.Variable other -> fields.add(source(other));
            case ConfigSource.Flag other -> fields.add(source(other));
        }
        return fields.add(field("message", Optional.of(mistake.what()))).toString();
    }

    private static String source(ConfigSource source) {
        return field("source", Optional.of(source.toString()));
    }

    private static Optional<String> nonEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    private static String field(String name, Optional<String> value) {
        return JsonText.quoted(name) + ":" + value.map(JsonText::quoted).orElse("null");
    }
}
