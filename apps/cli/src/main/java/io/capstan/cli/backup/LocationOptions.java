package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.format.EncryptedLocation;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.DirectoryLocation;
import io.capstan.backup.store.S3Location;
import io.capstan.backup.store.S3Settings;
import io.capstan.backup.store.S3Variables;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.core.Bytes;
import io.capstan.core.ShellWords;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.secret.SecretKeys;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.PortFailure;
import io.capstan.server.secret.KeyFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The argument and the options that name a target.
sealed class LocationOptions permits SourceOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "TARGET",
            description = "A directory, or s3://BUCKET/PREFIX.")
    private String location = "";

    @Option(
            names = "--s3-config",
            paramLabel = "FILE",
            description =
                    "Lines of NAME=VALUE, read instead of the environment: AWS_ENDPOINT_URL,"
                            + " AWS_REGION, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, and if needed AWS_SESSION_TOKEN, AWS_CA_BUNDLE and S3_ADDRESSING_STYLE=virtual. S3_ROLE=instance, container or web-identity replaces the keys.")
    private @Nullable Path config;

    @Option(
            names = "--s3-timeout",
            paramLabel = "TIME",
            description = "For each attempt of an S3 request (default: ${DEFAULT-VALUE}).")
    private String timeout = "30s";

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The keys of encrypted backups. With it, `create` encrypts.")
    private @Nullable Path keyFile;

    /// Runs `action` with the open target, and returns its exit code.
    int withLocation(Terminal terminal, ToIntFunction<BackupLocation> action) {
        try (BackupLocation target = withKeys(open())) {
            return action.applyAsInt(target);
        } catch (BackupException e) {
            terminal.err().println(command.qualifiedName() + ": " + e.getMessage());
            return ExitCode.FAILED;
        }
    }

    /// What is written there is encrypted if there is a key file.
    BackupLocation withKeys(BackupLocation target) {
        try {
            SecretKeys keys = keyFile == null ? SecretKeys.NONE : KeyFile.read(keyFile);
            return new EncryptedLocation(target, () -> keys, keyFile != null);
        } catch (PortFailure e) {
            throw new BackupException("%s", e.getMessage());
        }
    }

    /// What another command needs to open the same target, each after a space.
    String arguments() {
        return argument("--s3-config", config) + argument("--key-file", keyFile);
    }

    private static String argument(String option, @Nullable Path file) {
        return file == null
                ? ""
                : " " + option + " " + ShellWords.quote(file.toAbsolutePath().toString());
    }

    boolean isBucket() {
        return location.startsWith(S3Location.SCHEME);
    }

    /// The target as a node must name it.
    String absoluteName() {
        return isBucket() ? location : Path.of(location).toAbsolutePath().normalize().toString();
    }

    /// What a node needs to open it.
    Bytes secret() {
        return isBucket() ? S3Settings.encode(variables(config)) : Bytes.EMPTY;
    }

    private BackupLocation open() {
        if (isBucket())
            return new S3Location(location, S3Settings.of(variables(config), timeout()));
        if (location.isBlank() || location.matches("\\w+:/.*"))
            throw new ParameterException(
                    command.commandLine(), "TARGET must be a directory or s3://BUCKET/PREFIX");
        return new DirectoryLocation(Path.of(location));
    }

    private Duration timeout() {
        if (ServerOptions.time(timeout) instanceof ParseResult.Value<Duration>(Duration time)
                && time.isPositive()
                && time.toHours() < 24) return time;
        throw new ParameterException(
                command.commandLine(),
                "--s3-timeout takes a time below a day, such as 30s, not " + timeout);
    }

    static Map<String, String> variables(@Nullable Path config) {
        if (config == null) return System.getenv();
        try {
            return S3Variables.read(config);
        } catch (IOException e) {
            throw new BackupException(
                    "cannot read %s: %s; correct --s3-config", config, IoErrorText.of(e));
        }
    }
}
