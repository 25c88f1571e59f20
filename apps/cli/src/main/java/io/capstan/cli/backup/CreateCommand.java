package io.capstan.cli.backup;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.EncryptedLocation;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.ManualBackup;
import io.capstan.backup.job.Progress;
import io.capstan.backup.store.BackupLocation;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.consistency.Consistency;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan backup create`.
@Command(
        name = "create",
        description = "Saves tables as of one time, while the cluster serves.",
        mixinStandardHelpOptions = true)
final class CreateCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Spec private CommandSpec command = CommandSpec.create();

    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private LocationOptions location = new LocationOptions();
    @Mixin private RateOption rate = new RateOption();

    @Option(
            names = "--table",
            paramLabel = "NAME",
            split = ",",
            description = BackupCommand.TABLE_HELP)
    private List<String> tables = new ArrayList<>();

    @Option(
            names = "--since",
            paramLabel = "ID",
            description = "Save only the changes since this backup in the target, or since latest.")
    private Optional<String> since = Optional.empty();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "An earlier time within version_age: " + TimeConverter.FORMS + ".")
    private Optional<Instant> at = Optional.empty();

    @Option(
            names = "--resume",
            paramLabel = "ID",
            description = "Complete this interrupted full backup in the target, or the latest.")
    private Optional<String> resume = Optional.empty();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    CreateCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (resume.isPresent() && (!tables.isEmpty() || since.isPresent() || at.isPresent()))
            throw new ParameterException(
                    command.commandLine(),
                    "--resume keeps the backup's tables and time; leave out --table, --since and --at");
        return location.withLocation(
                terminal, target -> server.withClient(terminal, client -> create(client, target)));
    }

    private int create(CapstanClient client, BackupLocation target) {
        List<String> groups =
                tables.stream().map(table -> groupOf(client, table)).distinct().toList();
        Backups backups = new Backups(target);
        Optional<Manifest> base =
                since.map(id -> backups.find(id).requireManifest())
                        .filter(earlier -> mayShareFiles(earlier, target));
        Manifest backup =
                rate.withProgress(
                        terminal,
                        progress ->
                                save(client, target, progress, new TableSelection(groups), base));
        BackupText.warnings(backup, List.of()).forEach(terminal.err()::println);
        if (at.isPresent() || resume.isPresent())
            BackupJob.warnings(backup, target)
                    .forEach(text -> terminal.err().println("warning: " + text));
        terminal.out()
                .println(
                        json
                                ? BackupText.json(
                                        new Backups.Folder(
                                                backup.id(), Optional.of(backup), List.of()))
                                : String.format(
                                        "created %s: %s, %s written",
                                        backup.id(),
                                        BackupText.summary(backup),
                                        BackupText.size(backup)));
        return backup.gaps().stream().anyMatch(Gap::isLeftOut) ? ExitCode.FAILED : ExitCode.OK;
    }

    private Manifest save(
            CapstanClient client,
            BackupLocation target,
            Progress progress,
            TableSelection selection,
            Optional<Manifest> base) {
        if (base.isPresent())
            return new BackupJob(client, target, progress).run(selection, base, at);
        var full = new ManualBackup(client, target, progress, RateOption.THREADS);
        return resume.isPresent() ? full.resume(resume.get()) : full.create(selection, at);
    }

    /// An encrypted backup must not keep its rows in clear text, or under a retired key.
    private boolean mayShareFiles(Manifest base, BackupLocation target) {
        if (target instanceof EncryptedLocation encrypted
                && base.files().stream().anyMatch(file -> encrypted.lacksNewestKey(file.name()))) {
            terminal.err()
                    .println(
                            "note: saving in full, because not all of "
                                    + base.id()
                                    + " is encrypted with the newest key");
            return false;
        }
        return true;
    }

    /// The tables of a database or a gateway are useless without each other.
    private String groupOf(CapstanClient client, String typed) {
        if (typed.endsWith(".*") || typed.endsWith(":*")) return typed;
        String stored = new TableResolver(client).storedName(typed, TableResolver.Use.INSPECT);
        String group =
                client.catalog(ReadOptions.at(Consistency.EVENTUAL)).tables().stream()
                        .filter(table -> table.name().equals(stored))
                        .map(TableSelection::nameFor)
                        .findFirst()
                        .orElse(typed);
        if (!group.equals(typed))
            terminal.err().println("note: " + typed + " is saved with all of " + group);
        return group;
    }
}
