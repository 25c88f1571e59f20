package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.VerificationResult;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.SqlPath;
import io.capstan.cli.common.Terminal;
import io.capstan.sql.layout.KeyspaceNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `capstan backup`, with the two subcommands that need no cluster.
@Command(
        name = "backup",
        description = "Creates, schedules, lists, verifies and restores backups.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "See also: docs/operate/backup.md"})
public final class BackupCommand {

    static final String TABLE_HELP =
            "Only these tables; sql.NAME is a SQL database (default: all).";

    private final Terminal terminal;

    private BackupCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new BackupCommand(terminal))
                .addSubcommand(new CreateCommand(terminal))
                .addSubcommand(new RestoreCommand(terminal))
                .addSubcommand(new RestoreTableCommand(terminal))
                .addSubcommand(new ScheduleCommand(terminal));
    }

    @Command(
            name = "list",
            description = "Lists the backups in a target, oldest first.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin LocationOptions location,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        return location.withLocation(
                terminal,
                target -> {
                    Stream<Backups.Folder> folders =
                            Stream.concat(
                                    new Backups(target, Backups.Series.UNDO).list(),
                                    new Backups(target).list());
                    List<String> lines =
                            json
                                    ? folders.map(BackupText::json).toList()
                                    : BackupText.table(folders);
                    lines.forEach(terminal.out()::println);
                    BackupText.log(target, json).ifPresent(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    @Command(
            name = "verify",
            description = "Checks every file that a backup needs, and names the damaged ones.",
            mixinStandardHelpOptions = true)
    int verify(@Mixin SourceOptions source) {
        return source.withSource(terminal, TableSelection.ALL, this::verifyFiles);
    }

    private int verifyFiles(SourceOptions.Source source) {
        Manifest backup = source.manifest();
        List<String> damage = new ArrayList<>(source.moment().damage());
        damage.addAll(
                new RateOption()
                        .withProgress(
                                terminal,
                                progress ->
                                        VerificationResult.run(
                                                source.files(), backup.tables(), progress))
                        .damage());
        BackupText.warnings(backup, List.of()).forEach(terminal.err()::println);
        damage.forEach(terminal.err()::println);
        if (!damage.isEmpty())
            throw new BackupException(
                    "%s has %s; create a new full backup. `backup restore --skip-damaged` restores"
                            + " the rest",
                    backup.id(), BackupText.count(damage.size(), "damaged file"));
        if (!source.moment().missing().isEmpty())
            throw new BackupException("%s lacks the tables named above", backup.id());
        terminal.out().println(backup.id() + " is intact: " + BackupText.summary(backup));
        return ExitCode.OK;
    }

    /// Restoring its whole database instead would change other tables.
    static void refuseOneSqlTable(ServerOptions server, String typed) {
        Optional<String> database = SqlPath.databaseOf(typed);
        if (database.isPresent())
            throw server.usage(
                    "this command restores a whole database, "
                            + KeyspaceNames.ofDatabase(database.get())
                            + "; for one table, use capstan backup restore-table --table "
                            + typed);
    }
}
