package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.VerificationResult;
import io.capstan.backup.store.BackupLocation;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan backup`, with the two subcommands that need no cluster.
@Command(
        name = "backup",
        description = "Creates, lists, verifies and restores backups.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "See also: docs/operate/backup.md"})
public final class BackupCommand {
    static final String ID_HELP = "The backup (default: latest).";
    static final String TABLE_HELP =
            "Only these tables; sql.NAME is a SQL database (default: all).";

    private final Terminal terminal;

    private BackupCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new BackupCommand(terminal))
                .addSubcommand(new CreateCommand(terminal))
                .addSubcommand(new RestoreCommand(terminal));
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
                    Stream<Backups.Folder> folders = new Backups(target).list();
                    List<String> lines =
                            json
                                    ? folders.map(BackupText::json).toList()
                                    : BackupText.table(folders);
                    lines.forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    @Command(
            name = "verify",
            description = "Checks every file that a backup needs, and names the damaged ones.",
            mixinStandardHelpOptions = true)
    int verify(
            @Mixin LocationOptions location,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "ID",
                            defaultValue = Backups.LATEST,
                            description = ID_HELP)
                    String id) {
        return location.withLocation(
                terminal, target -> verifyFiles(target, new Backups(target).find(id)));
    }

    private int verifyFiles(BackupLocation target, Backups.Folder folder) {
        Manifest backup = folder.requireManifest();
        List<String> damage = new ArrayList<>(folder.damage());
        damage.addAll(
                new RateOption()
                        .withProgress(
                                terminal,
                                progress ->
                                        VerificationResult.run(target, backup.tables(), progress))
                        .damage());
        BackupText.warnings(backup, List.of()).forEach(terminal.err()::println);
        damage.forEach(terminal.err()::println);
        if (!damage.isEmpty())
            throw new BackupException(
                    "%s has %s; create a new full backup. `backup restore --skip-damaged` restores"
                            + " the rest",
                    folder.id(), BackupText.count(damage.size(), "damaged file"));
        terminal.out().println(folder.id() + " is intact: " + BackupText.summary(backup));
        return ExitCode.OK;
    }
}
