package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.job.RestoreChanges;
import io.capstan.cli.common.Terminal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Scanner;
import picocli.CommandLine.Option;

/// The option `--yes`, and what a restore in place says and asks before it changes rows.
final class RestoreConsent {
    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask before overwriting. Without a terminal it never asks.")
    private boolean yes;

    /// The launcher knows which streams are terminals.
    boolean asks() {
        return !yes
                && Boolean.getBoolean("capstan.terminal.in")
                && Boolean.getBoolean("capstan.terminal.err");
    }

    /// Throws unless the user agrees.
    void require(RestoreChanges changes, Terminal terminal) {
        terminal.err()
                .printf(
                        Locale.ROOT,
                        "this will change %s: %,d added, %,d overwritten, %,d deleted%n",
                        BackupText.count(changes.rows(), "row"),
                        changes.added(),
                        changes.overwritten(),
                        changes.deleted());
        list(
                "it overwrites or deletes",
                changes.lostByTable().entrySet().stream()
                        .map(each ->
                                BackupText.count(each.getValue(), "row") + " in " + each.getKey())
                        .toList(),
                terminal);
        list("it drops the tables", changes.droppedTables(), terminal);
        list("it brings back the SQL tables", changes.returningTables(), terminal);
        if (!asks()) return;
        terminal.err().print("Restore? [y/N] ");
        terminal.err().flush();
        var input = new Scanner(System.in, StandardCharsets.UTF_8);
        if (!input.hasNextLine() || !input.nextLine().strip().matches("(?i)y|yes"))
            throw new BackupException("not confirmed, so nothing was changed");
    }

    private static void list(String lead, List<String> tables, Terminal terminal) {
        if (!tables.isEmpty()) terminal.err().println(lead + " " + String.join(", ", tables));
    }
}
