package io.capstan.server.config;

import io.capstan.core.consistency.ByteSizes;
import io.capstan.core.consistency.ParseResult;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/// Loads a configuration: the defaults, overridden by the file, then the environment, then the
/// flags.
///
/// Validates everything that was written, even values that are overridden: otherwise a wrong line
/// would show up only on the day when a flag is left out.
public final class ConfigLoader {
    /// The maximum size of a configuration file.
    static final long MAX_FILE_BYTES = 1 << 20;

    private final List<RawValue> valid = new ArrayList<>();
    private final List<ConfigError> errors = new ArrayList<>();
    private final TreeSet<String> invalidKeys = new TreeSet<>();

    private ConfigLoader() {}

    /// Loads the file, if any, the environment and the flags.
    public static ConfigResult load(
            Optional<Path> file, Map<String, String> environment, List<RawValue> flags) {
        ConfigLoader loader = new ConfigLoader();
        file.ifPresent(loader::file);
        EnvironmentSettings variables = EnvironmentSettings.of(environment);
        loader.addAll(variables.given(), variables.mistakes());
        loader.addAll(flags, List.of());
        return loader.verdict();
    }

    /// Loads a file alone.
    public static ConfigResult load(Path file) {
        return load(Optional.of(file), Map.of(), List.of());
    }

    /// Like [#load(Path)], for text that messages refer to as `file`.
    static ConfigResult read(String file, String text) {
        ConfigLoader loader = new ConfigLoader();
        loader.addAll(ConfigFile.parse(file, text));
        return loader.verdict();
    }

    /// The configuration in which nothing is set.
    public static Configuration defaults() {
        return Configuration.of(List.of());
    }

    private void file(Path path) {
        ConfigSource.Line whole = new ConfigSource.Line(path.toString(), 0);
        try {
            if (Files.size(path) > MAX_FILE_BYTES)
                errors.add(
                        new ConfigError(
                                whole,
                                "the file has more than " + ByteSizes.print(MAX_FILE_BYTES)));
            else addAll(ConfigFile.parse(path.toString(), Files.readAllBytes(path)));
        } catch (NoSuchFileException _) {
            errors.add(new ConfigError(whole, "there is no such file"));
        } catch (AccessDeniedException _) {
            errors.add(new ConfigError(whole, "this user may not read it"));
        } catch (IOException e) {
            errors.add(new ConfigError(whole, "cannot be read: " + e.getMessage()));
        }
    }

    private void addAll(ConfigFile file) {
        addAll(file.given(), file.mistakes());
    }

    private void addAll(List<RawValue> given, List<ConfigError> already) {
        errors.addAll(already);
        for (RawValue one : given) {
            Optional<Setting<?>> setting = Schema.find(one.key());
            if (setting.isPresent()) check(setting.get(), one);
            else errors.add(new ConfigError(one.source(), Schema.unknown(one.key())));
        }
    }

    private <T> void check(Setting<T> setting, RawValue one) {
        ParseResult<T> read =
                one.value().isEmpty()
                        ? new ParseResult.Invalid<>(
                                "the value is empty; allowed: " + setting.allowedValues())
                        : setting.type().parse(one.value());
        switch (read) {
            case ParseResult.Value<T> _ -> valid.add(one);
            case ParseResult.Invalid<T>(String message) -> {
                invalidKeys.add(setting.key());
                errors.add(ConfigError.of(setting, one, message));
            }
        }
    }

    /// Errors in the file come first, by line; the others keep their order.
    private static int line(ConfigError mistake) {
        return mistake.where() instanceof ConfigSource.Line line
                ? line.number()
                : Integer.MAX_VALUE;
    }

    private ConfigResult verdict() {
        Configuration configuration = Configuration.of(valid);
        errors.addAll(CrossChecks.violations(configuration, invalidKeys));
        errors.sort(Comparator.comparingInt(ConfigLoader::line));
        return errors.isEmpty()
                ? new ConfigResult.Accepted(configuration)
                : new ConfigResult.Refused(errors);
    }
}
