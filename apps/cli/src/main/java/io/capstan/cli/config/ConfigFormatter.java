package io.capstan.cli.config;

import io.capstan.json.JsonObject;
import io.capstan.server.config.ConfigError;
import io.capstan.server.config.ConfigFile;
import io.capstan.server.config.ConfigSource;
import io.capstan.server.config.Configuration;
import io.capstan.server.config.Schema;
import io.capstan.server.config.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
        return new JsonObject()
                .put("key", setting.key())
                .put("value", configuration.text(setting))
                .put("source", configuration.source(setting))
                .put("default", nonEmpty(setting.defaultText()))
                .put("takes", setting.allowedValues())
                .put("variable", setting.environmentVariable())
                .put("flag", nonEmpty(setting.flag()))
                .put("same_on_every_node", setting.clusterWide())
                .put("doc", setting.doc())
                .toString();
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
                            ? new JsonObject()
                                    .put("key", setting.key())
                                    .put("left", before)
                                    .put("right", after)
                                    .toString()
                            : setting.key() + people);
        }
        return lines;
    }

    /// An error, with its file and line if it has them.
    public static String json(ConfigError mistake) {
        JsonObject object = new JsonObject();
        if (mistake.where() instanceof ConfigSource.Line(String file, int number)) {
            object.put("file", file);
            if (number > 0) object.put("line", number);
        } else {
            object.put("source", mistake.where());
        }
        return object.put("message", mistake.what()).toString();
    }

    private static Optional<String> nonEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
