package io.capstan.cli.migrate;

import io.capstan.cli.common.DurationConverter;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.LoginOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.security.Credentials;
import io.capstan.etcd.message.Auth;
import io.capstan.etcd.migrate.MigrationFailure;
import io.capstan.etcd.migrate.Migrator;
import java.net.http.HttpClient;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan migrate etcd`; see [Migrator].
@Command(
        name = "etcd",
        description = {
            "Copies a running etcd, follows its changes, and compares both.",
            "It ends when etcd has not changed for a while: stop etcd's clients, wait for",
            "the line `equal`, and start them again with Capstan's address.",
            "Keys keep their revisions and leases. Users and roles are not copied."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Exit codes: 0 both are equal, 1 failed, 64 wrong usage."})
final class MigrateEtcdCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private SourceOptions source = new SourceOptions();
    @Mixin private LoginOptions login = new LoginOptions();

    @Option(
            names = "--to",
            required = true,
            split = ",",
            paramLabel = "URL",
            description = "Where Capstan's nodes serve etcd's clients.")
    private List<String> targets = List.of();

    @Option(
            names = "--idle",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "End after so long without a change (default: 5s).")
    private Duration idle = Duration.ofSeconds(5);

    MigrateEtcdCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (idle.toSeconds() < 1)
            throw new ParameterException(spec.commandLine(), "--idle must be at least 1s");
        try (JsonEndpoint from = source.open();
                JsonEndpoint to = target()) {
            new Migrator(from, to, new SecureRandom().nextLong() | 1, this::say).run(idle);
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
        } catch (MigrationFailure e) {
            terminal.err().println("capstan migrate etcd: " + e.getMessage());
            return ExitCode.FAILED;
        }
    }

    private JsonEndpoint target() {
        Optional<Credentials> user = login.credentials();
        return new JsonEndpoint(
                user.map(each -> each.tls().httpClient()).orElseGet(HttpClient::newBuilder),
                SourceOptions.urls(targets, user.isPresent()),
                user.flatMap(each ->
                        each.password()
                                .map(password -> new Auth.Credentials(each.user(), password))));
    }

    private void say(String line) {
        terminal.out().println(line);
        terminal.out().flush();
    }
}
