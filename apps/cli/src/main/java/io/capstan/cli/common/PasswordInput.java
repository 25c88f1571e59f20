package io.capstan.cli.common;

import io.capstan.client.net.security.CredentialsException;
import io.capstan.server.port.IoErrorText;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads a password from a file, the environment or the terminal. There is no argument for it,
/// because process lists show arguments.
public final class PasswordInput {
    private PasswordInput() {}

    /// The first line of the file if one is given, else the variable's value.
    public static Optional<String> given(@Nullable Path file, String variable) {
        if (file == null) return LoginOptions.variable(variable);
        try (BufferedReader in = Files.newBufferedReader(file)) {
            return Optional.of(
                    Objects.requireNonNullElse(in.readLine(), "").replaceFirst("^\uFEFF", ""));
        } catch (IOException e) {
            // The name is not repeated: it may be the password itself, given by mistake.
            throw new CredentialsException(
                    "the password file cannot be read: "
                            + IoErrorText.of(e)
                            + "; name a file whose first line is the password");
        }
    }

    /// Empty without a terminal.
    public static Optional<String> prompt(String question) {
        return Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .map(console -> console.readPassword("%s: ", question))
                .map(String::new);
    }
}
