package io.capstan.cli.doctor;

import io.capstan.backup.schedule.FolderCheck;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.compat.SqlRuleChecks;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClientBuilder;
import io.capstan.client.net.security.Credentials;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.format.Feature;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Asks a running cluster about its set-up: the rules of its databases, and whether every node and
/// this process can write to their `jobs.folders`. A failure only warns, because a folder may be
/// there for reading credentials.
record SetUpChecks(Supplier<Optional<Credentials>> login, Consumer<CheckResult> told) {
    private static final String SUBJECT = "folders";
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    void run(List<Path> own, List<Address> contacts) {
        own.forEach(
                folder -> report("this command", FolderCheck.of(folder, new Random().nextLong())));
        if (contacts.isEmpty() || ServerOptions.noneListening(contacts)) return;
        ask(
                SUBJECT,
                "the jobs.folders of the nodes",
                contacts,
                client -> {
                    if (client.seemsActive(Feature.STANDING_JOBS))
                        client.nodes().forEach(this::check);
                });
        ask(
                "sql",
                "the rules of the databases",
                contacts,
                client -> SqlRuleChecks.run(client, told));
    }

    private void check(NodeEntry node) {
        ask(
                SUBJECT,
                "the jobs.folders of " + node.name(),
                List.of(Address.parse(node.address())),
                client -> FolderCheck.ofNode(client).forEach(check -> report(node.name(), check)));
    }

    private void ask(
            String subject, String what, List<Address> contacts, Consumer<CapstanClient> request) {
        try (CapstanClient client = connect(contacts)) {
            request.accept(client);
        } catch (CapstanException | CredentialsException e) {
            told.accept(
                    CheckResult.warn(
                            subject, what + " were not checked", String.valueOf(e.getMessage())));
        }
    }

    private CapstanClient connect(List<Address> contacts) {
        ClientBuilder builder =
                CapstanClient.builder().contacts(contacts).direct(false).deadline(DEADLINE);
        login.get().ifPresent(builder::credentials);
        return builder.build();
    }

    private void report(String who, FolderCheck check) {
        told.accept(
                check.problem().isEmpty()
                        ? CheckResult.pass(SUBJECT, who + " can write to " + check.folder())
                        : CheckResult.warn(
                                SUBJECT,
                                who + " cannot save backups in " + check.folder(),
                                check.problem()));
    }
}
