package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.SavedSettings;
import io.capstan.backup.cluster.SavedUsers;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.NontransactionalRows;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreNodes;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.job.VerificationResult;
import io.capstan.backup.log.Moment;
import io.capstan.backup.store.BackupLocation;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.node.Protocols;
import io.capstan.sql.layout.KeyspaceNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `capstan backup restore`.
@Command(
        name = "restore",
        description = "Restores tables from a backup. If it is interrupted, run it again.",
        mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private SourceOptions from = new SourceOptions();
    @Mixin private RateOption rate = new RateOption();
    @Mixin private RestoreConsent consent = new RestoreConsent();
    @Mixin private UndoOptions undo = new UndoOptions();

    @Option(
            names = "--table",
            paramLabel = "NAME",
            split = ",",
            description = BackupCommand.TABLE_HELP)
    private List<String> tables = new ArrayList<>();

    @Option(
            names = "--rename",
            paramLabel = "OLD=NEW",
            description = "Restore a table or a SQL database under another name.")
    private Map<String, String> newNames = new TreeMap<>();

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "For the tables that it creates (default: as saved).")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "For the hash tables that it creates (default: as saved).")
    private Optional<Integer> shards = Optional.empty();

    @Option(names = "--replace", description = "Overwrite and delete rows of existing tables.")
    private boolean replace;

    @Option(
            names = "--nontransactional",
            paramLabel = "keep|replace",
            description =
                    "With --replace: what becomes of existing tables without isolation (default: a backup replaces their rows; a moment keeps those that are newer than it has them).")
    private Optional<String> nontransactional = Optional.empty();

    @Option(
            names = "--skip-damaged",
            description = "Restore the intact files of a damaged backup, and exit with 1.")
    private boolean skipDamaged;

    @Option(
            names = "--skip-missing",
            description = "Restore a moment although it lacks some tables, and exit with 1.")
    private boolean skipMissing;

    @Option(
            names = "--skip-placement",
            description =
                    "Create tables without their placements, leader preferences and directory entries.")
    private boolean skipPlacement;

    @Option(
            names = "--send-s3-config",
            description =
                    "Send the bucket's settings and keys to the nodes, so that they can restore large tables themselves.")
    private boolean sendsS3Config;

    @Option(
            names = "--users",
            description = "Instead of tables, restore the users and roles that the cluster lacks.")
    private boolean users;

    @Option(
            names = "--without-access-keys",
            description =
                    "With --users: leave out their access keys, if the key that sealed them is lost.")
    private boolean withoutAccessKeys;

    /// The latest moment, and one such as `5m`, move on.
    private String repetition = "the same command";

    RestoreCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        tables.forEach(table -> BackupCommand.refuseOneSqlTable(server, table));
        boolean hasTableOptions =
                !tables.isEmpty()
                        || !newNames.isEmpty()
                        || replicas.isPresent()
                        || shards.isPresent()
                        || replace
                        || skipPlacement
                        || skipMissing
                        || skipDamaged;
        if (nontransactional.isPresent()
                && !(replace && List.of("keep", "replace").contains(nontransactional.get())))
            throw server.usage(
                    "--nontransactional takes keep or replace, and belongs to --replace");
        if (withoutAccessKeys && !users)
            throw server.usage("--without-access-keys belongs to --users");
        if (users && hasTableOptions)
            throw server.usage("--users restores no tables; restore them with a second command");
        if (replace && skipDamaged)
            throw server.usage(
                    "--replace would delete the rows that --skip-damaged leaves out; use --rename");
        if (replace && skipMissing)
            throw server.usage(
                    "--replace would delete the tables that --skip-missing leaves out; use --rename");
        return from.withSource(
                terminal,
                users ? Moment.USERS : new TableSelection(tables),
                skipMissing,
                source -> server.withClient(terminal, client -> restore(client, source)));
    }

    private int restore(CapstanClient client, SourceOptions.Source source) {
        Manifest backup = source.manifest();
        BackupLocation target = source.files();
        source.moment().damage().forEach(text -> note(text + "; the restore does without it"));
        if (users) return restoreUsers(client, target, backup);
        BackupText.warnings(backup, new TableSelection(tables).names())
                .forEach(terminal.err()::println);
        if (!source.moment().missing().isEmpty() && !skipMissing)
            throw new BackupException(
                    "nothing was restored; %s, choose other tables with --table, or restore the rest with --skip-missing",
                    source.earlierTime(new TableSelection(tables)));
        if (source.moment().isFromLog())
            repetition = "the same command with --at " + backup.instant();
        List<SavedTable> all = new ArrayList<>(backup.tables());
        if (all.removeIf(RestoreCommand::holdsUsers))
            terminal.err().println("note: the backup also has users; --users restores them");
        int code =
                restoreTables(
                        client,
                        source,
                        new TableSelection(tables)
                                .select(all, SavedTable::groupName, "backup " + backup.id()));
        return source.moment().missing().isEmpty() ? code : ExitCode.FAILED;
    }

    private static boolean holdsUsers(SavedTable table) {
        return table.name().equals(SavedUsers.TABLE.name());
    }

    private int restoreUsers(CapstanClient client, BackupLocation target, Manifest backup) {
        Optional<SavedTable> saved =
                backup.tables().stream().filter(RestoreCommand::holdsUsers).findAny();
        if (saved.isEmpty())
            throw new BackupException(
                    "backup %s has no users; use one that an administrator created without --table",
                    backup.id());
        SavedUsers savedUsers = SavedUsers.read(saved.get().read(target));
        List<String> lacked = savedUsers.missingMemberships(client.roles());
        int created = savedUsers.restore(client, !withoutAccessKeys);
        List<String> grants = savedUsers.missingMemberships(client.roles());
        List<String> granted = lacked.stream().filter(grant -> !grants.contains(grant)).toList();
        terminal.out()
                .println(
                        "users and roles: "
                                + created
                                + " created, the others unchanged"
                                + (granted.isEmpty()
                                        ? ""
                                        : " except for: " + String.join("; ", granted)));
        if (!grants.isEmpty())
            terminal.err()
                    .println(
                            "warning: existing users lack saved memberships, so restrictive policies for those roles do not bind them. Unless you revoked them on purpose, run before you restore tables: "
                                    + String.join("; ", grants));
        new SavedSettings(backup.settings()).ofUsers().restore(client, false, this::note);
        return ExitCode.OK;
    }

    private int restoreTables(
            CapstanClient client, SourceOptions.Source source, List<SavedTable> selected) {
        Manifest backup = source.manifest();
        BackupLocation target = source.files();
        VerificationResult files =
                rate.withProgress(
                        terminal, progress -> VerificationResult.run(target, selected, progress));
        files.damage().forEach(terminal.err()::println);
        if (!files.damage().isEmpty() && !skipDamaged)
            throw new BackupException(
                    "nothing was restored; use another backup, choose other tables with --table, or"
                            + " restore the rest with --skip-damaged");
        var options =
                new RestoreOptions(
                        newNames,
                        replicas,
                        shards,
                        replace,
                        skipPlacement,
                        Protocols.REGISTRY,
                        nontransactional
                                .map(choice ->
                                        choice.equals("keep")
                                                ? NontransactionalRows.KEEP
                                                : NontransactionalRows.REPLACE)
                                .orElse(NontransactionalRows.defaultFor(source.moment())),
                        backup.time());
        Progress progress = rate.progress(terminal);
        RestoreJob job =
                RateOption.showing(
                        progress,
                        terminal,
                        () ->
                                RestoreJob.prepare(
                                        client, target, files.intact(), options, progress));
        if (sendsS3Config || !from.isBucket())
            job.useNodes(
                    new RestoreNodes(
                            from.absoluteName(), from.secret(), RestoreNodes.MIN_FILES, this::ask),
                    RateOption.THREADS);
        job.warnings().forEach(text -> terminal.err().println("warning: " + text));
        for (String name : job.keptTables())
            terminal.err()
                    .println(
                            "warning: "
                                    + name
                                    + " stays as it is now, because the backup lacks its later writes; --nontransactional replace takes the saved rows");
        if (job.isEmpty() && !selected.isEmpty())
            throw new BackupException("nothing was restored, for the reasons above");
        // Counting reads all rows once more, which a script would only wait for.
        if (replace && consent.asks())
            consent.require(RateOption.showing(progress, terminal, job::preview), terminal);
        long changed = RateOption.showing(progress, terminal, () -> run(job, source.target()));
        // After the rows: a limit needs its table, and would slow the restore down.
        if (tables.isEmpty())
            new SavedSettings(backup.settings()).restore(client, replace, this::note);
        if (!files.damage().isEmpty())
            throw new BackupException(
                    "wrote %s; those of the damaged files are missing or older, so check the tables"
                            + " named above",
                    BackupText.count(changed, "row"));
        if (selected.stream().anyMatch(table -> KeyspaceNames.belongsToSql(table.name())))
            note(
                    "the counts below are of stored tables and rows, which include SQL's catalog and indexes");
        terminal.out()
                .printf(
                        "restored %s as of %s, %s changed%n",
                        BackupText.content(selected),
                        backup.instant(),
                        BackupText.count(changed, "row"));
        return ExitCode.OK;
    }

    private Bytes ask(NodeEntry node, Bytes question) {
        try (CapstanClient client = server.clientOf(Address.parse(node.address()))) {
            return new StandingJobs(client).call(BackupSchedule.KIND, question);
        }
    }

    private long run(RestoreJob job, BackupLocation target) {
        try {
            var _ = undo.run(job, Optional.of(target), from, terminal);
            return job.changes().rows();
        } catch (CapstanException | BackupException e) {
            if (!job.isIncomplete()) throw e;
            throw new BackupException(
                    "%s%nThe restore is incomplete; %s continues it.", e.getMessage(), repetition);
        }
    }

    private void note(String text) {
        terminal.err().println("note: " + text);
    }
}
