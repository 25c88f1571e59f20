package io.capstan.cli.secret;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.TextTable;
import io.capstan.cli.status.AdminClient;
import io.capstan.cli.status.StatusQuery;
import io.capstan.json.JsonObject;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.port.PortFailure;
import io.capstan.server.secret.KeyFile;
import io.capstan.server.secret.KeyReport;
import io.capstan.server.secret.SecretCounts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan secrets`: manages the key file with which nodes encrypt the secrets that they store.
@Command(
        name = "secrets",
        description = "Manages the keys that encrypt stored secrets.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class SecretsCommand {
    private final Terminal terminal;

    public SecretsCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Command(
            name = "create-key",
            description = "Creates a key file for all nodes of a cluster.",
            mixinStandardHelpOptions = true)
    int createKey(
            @Parameters(paramLabel = "FILE", description = "A new file outside the data folder.")
                    Path file) {
        return edit(
                "create-key",
                () ->
                        "created key "
                                + KeyFile.create(file)
                                + "; start all nodes with --key-file "
                                + file
                                + ", then replace earlier secrets: old logs and backups keep their clear text");
    }

    @Command(
            name = "rotate-key",
            description = "Adds a new key to a key file, and keeps the earlier ones.",
            mixinStandardHelpOptions = true)
    int rotateKey(@Parameters(paramLabel = "FILE", description = "The key file.") Path file) {
        return edit(
                "rotate-key",
                () ->
                        "added key "
                                + KeyFile.rotate(file)
                                + "; copy the file to all nodes, then run: capstan secrets status");
    }

    private int edit(String command, Supplier<String> change) {
        try {
            terminal.out().println(change.get());
            terminal.out()
                    .println(
                            "Keep a copy of the file apart from the cluster and its backups: a lost key cannot be recovered.");
            return ExitCode.OK;
        } catch (PortFailure failure) {
            terminal.err().println("capstan secrets " + command + ": " + failure.getMessage());
            return ExitCode.FAILED;
        }
    }

    @Command(
            name = "status",
            description = "Shows the keys of each node, and how many secrets need each key.",
            mixinStandardHelpOptions = true,
            footer = {"", "Exit codes: 0 all nodes and secrets use the newest key, 1 otherwise."})
    int status(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print one JSON object.") boolean json) {
        Optional<ClusterReport> cluster = StatusQuery.of(server);
        if (cluster.isEmpty()) {
            terminal.err()
                    .println("capstan secrets status: no node answers; name one with --server");
            return ExitCode.FAILED;
        }
        var report =
                SecretsReport.of(
                        new AdminClient(server.requestTimeout(), server.credentials()),
                        cluster.get());
        List<String> problems =
                Stream.concat(report.failures().stream(), report.warnings().stream()).toList();
        if (json) terminal.out().println(json(report).put("problems", problems));
        else print(report, problems);
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private static JsonObject json(SecretsReport report) {
        return report.stored()
                .map(SecretCounts::json)
                .orElseGet(JsonObject::new)
                .putEach(
                        "nodes",
                        report.nodes().entrySet(),
                        node ->
                                node.getValue()
                                        .map(KeyReport::json)
                                        .orElseGet(JsonObject::new)
                                        .put("node", node.getKey()));
    }

    private void print(SecretsReport report, List<String> problems) {
        var nodes = new TextTable("NODE", "ENCRYPTS WITH", "KEYS");
        report.nodes()
                .forEach((name, keys) ->
                        nodes.row(
                                name,
                                keys.map(its -> orNone(its.sealing())).orElse("?"),
                                keys.map(its -> orNone(String.join(" ", its.keys()))).orElse("?")));
        var stored = new TextTable("KEY", "STORED SECRETS");
        report.counts().forEach((key, count) -> stored.row(orNone(key), count.toString()));
        for (TextTable table :
                report.counts().isEmpty() ? List.of(nodes) : List.of(nodes, stored)) {
            table.lines().forEach(terminal.out()::println);
            terminal.out().println();
        }
        problems.forEach(terminal.out()::println);
        if (problems.isEmpty())
            terminal.out().println("all secrets are encrypted with the newest key");
        if (report.nodes().values().stream()
                .flatMap(Optional::stream)
                .anyMatch(node -> node.keys().size() > 1))
            terminal.out()
                    .println(
                            "backups are not counted here: keep an earlier key while you or a schedule keep a backup from before its rotation");
        report.onceClear()
                .map(text -> text + "; " + SecretsReport.HOW_TO_REPLACE)
                .ifPresent(terminal.out()::println);
    }

    private static String orNone(String keys) {
        return keys.isEmpty() ? "none" : keys;
    }
}
