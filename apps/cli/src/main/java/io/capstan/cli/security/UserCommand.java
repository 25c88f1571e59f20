package io.capstan.cli.security;

import io.capstan.cli.common.PasswordInput;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.client.net.security.Passwords;
import io.capstan.core.access.RoleChange;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan user`: manages users. Only the verifier of a new password leaves this process.
@Command(
        name = "user",
        description = "Manages the users of a secure cluster.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class UserCommand extends RoleSubcommands {
    /// Where a new password comes from.
    static final class NewPassword {
        @Option(
                names = "--new-password-file",
                paramLabel = "FILE",
                description =
                        "A file with the new password (default: CAPSTAN_NEW_PASSWORD, else a"
                                + " prompt).")
        @Nullable Path file;

        @Option(names = "--no-password", description = "The user logs in only with a certificate.")
        boolean none;

        RoleChange changeFor(String user) {
            if (none && file != null)
                throw new CredentialsException("give either --new-password-file or --no-password");
            if (none) return new RoleChange.SetPassword(user, Optional.empty());
            String password =
                    PasswordInput.given(file, "CAPSTAN_NEW_PASSWORD").orElseGet(() -> prompt(user));
            return new RoleChange.SetPassword(user, Optional.of(Passwords.verifier(password)));
        }

        private static String prompt(String user) {
            Optional<String> first = PasswordInput.prompt("New password of " + user);
            if (first.isEmpty())
                throw new CredentialsException(
                        "no new password; use --new-password-file, CAPSTAN_NEW_PASSWORD or"
                                + " --no-password");
            if (!first.equals(PasswordInput.prompt("Again")))
                throw new CredentialsException("the passwords differ; nothing was changed");
            return first.get();
        }
    }

    private UserCommand(Terminal terminal) {
        super(terminal);
    }

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new UserCommand(terminal)).addSubcommand(new KeyCommand(terminal));
    }

    @Command(
            name = "create",
            description = "Creates a user without any grants.",
            mixinStandardHelpOptions = true)
    int create(
            @Mixin ServerOptions server,
            @Mixin NewPassword password,
            @Parameters(paramLabel = "NAME", description = "The user.") String name) {
        return change(
                server,
                "created user " + name,
                new RoleChange.Create(name, true),
                password.changeFor(name));
    }

    @Command(
            name = "password",
            description = "Changes a password. Users may change their own.",
            mixinStandardHelpOptions = true)
    int password(
            @Mixin ServerOptions server,
            @Mixin NewPassword password,
            @Parameters(paramLabel = "NAME", description = "The user.") String name) {
        return change(server, "changed the password of " + name, password.changeFor(name));
    }
}
