package io.capstan.cli.config;

import io.capstan.server.config.ConfigLoader;
import io.capstan.server.config.ConfigResult;
import io.capstan.server.config.ConfigSource;
import io.capstan.server.config.EndpointListType;
import io.capstan.server.config.RawValue;
import io.capstan.server.config.Schema;
import io.capstan.server.config.Setting;
import io.capstan.server.config.SettingType;
import io.capstan.server.config.SwitchType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// The configuration as command-line options: `--config`, the settings that have a flag of their
/// own, and `--set` for all others. [Schema] validates the values.
public final class ConfigFlags {
    private static final String CONFIG = "--config";
    private static final String SET = "--set";

    /// The environment variable that names the file if `--config` does not.
    private static final String CONFIG_VARIABLE = "CAPSTAN_CONFIG";

    private final Map<String, String> environment;
    private final CommandSpec spec = CommandSpec.create();

    private ConfigFlags(CommandSpec command, Map<String, String> environment) {
        this.environment = new TreeMap<>(environment);
        spec.addOption(
                OptionSpec.builder(CONFIG)
                        .type(String.class)
                        .paramLabel("FILE")
                        .description(
                                "A file with lines of key = value (default: the file in"
                                        + " CAPSTAN_CONFIG).")
                        .build());
        spec.addOption(
                OptionSpec.builder(SET)
                        .type(List.class)
                        .auxiliaryTypes(String.class)
                        .paramLabel("KEY=VALUE")
                        .description("Any setting; 'capstan config show' lists them all.")
                        .build());
        // A command that is also a client has --certs already.
        for (Setting<?> setting : Schema.ALL)
            if (!setting.flag().isEmpty() && command.findOption(setting.flag()) == null)
                spec.addOption(option(setting));
    }

    /// Adds the options to `command`.
    public static ConfigFlags of(CommandLine command, Map<String, String> environment) {
        ConfigFlags flags = new ConfigFlags(command.getCommandSpec(), environment);
        command.getCommandSpec().addMixin("config", flags.spec);
        return flags;
    }

    private static OptionSpec option(Setting<?> setting) {
        OptionSpec.Builder option = OptionSpec.builder(setting.flag());
        option.description(description(setting));
        return switch (setting.type()) {
            case SwitchType _ -> option.type(Boolean.class).arity("0").build();
            case EndpointListType several ->
                    option.type(List.class)
                            .auxiliaryTypes(String.class)
                            .paramLabel(several.syntax())
                            .build();
            case SettingType<?> other ->
                    option.type(String.class).paramLabel(other.syntax()).build();
        };
    }

    private static String description(Setting<?> setting) {
        boolean told = setting.defaultText().isEmpty() || setting.type() instanceof SwitchType;
        return told
                ? setting.doc()
                : setting.doc().substring(0, setting.doc().length() - 1)
                        + " (default: "
                        + setting.defaultText()
                        + ").";
    }

    /// Loads the configuration from the file, the environment and the flags.
    public ConfigResult load(CommandLine command) {
        String file = spec.findOption(CONFIG).getValue();
        if (file == null) file = environment.get(CONFIG_VARIABLE);
        Optional<Path> path =
                file == null || file.isEmpty() ? Optional.empty() : Optional.of(Path.of(file));
        return ConfigLoader.load(path, environment, given(command));
    }

    private List<RawValue> given(CommandLine command) {
        List<RawValue> given = new ArrayList<>();
        for (Setting<?> setting : Schema.ALL) {
            if (setting.flag().isEmpty()) continue;
            Object value = command.getCommandSpec().findOption(setting.flag()).getValue();
            if (value == null) continue;
            given.add(
                    new RawValue(
                            setting.key(), text(value), new ConfigSource.Flag(setting.flag())));
        }
        List<String> sets = spec.findOption(SET).getValue();
        if (sets != null) for (String each : sets) given.add(set(each, command));
        return given;
    }

    private static String text(Object value) {
        return value instanceof List<?> several
                ? String.join(",", several.stream().map(String::valueOf).toList())
                : value.toString().strip();
    }

    private static RawValue set(String text, CommandLine command) {
        int sign = text.indexOf('=');
        if (sign < 1)
            throw new ParameterException(command, SET + " takes KEY=VALUE, not '" + text + "'");
        return new RawValue(
                text.substring(0, sign).strip(),
                text.substring(sign + 1).strip(),
                new ConfigSource.Flag(SET));
    }
}
