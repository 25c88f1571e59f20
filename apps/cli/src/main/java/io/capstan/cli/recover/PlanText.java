package io.capstan.cli.recover;

import io.capstan.cli.common.TextTable;
import io.capstan.core.locality.JournalName;
import io.capstan.core.shard.KeyRange;
import io.capstan.node.recovery.PlanSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The lines that `capstan recover` prints before and after it changes the folders.
record PlanText(PlanSummary plan) {
    List<String> losses() {
        List<String> lines = new ArrayList<>();
        lines.add("plan " + plan.id());
        lines.add("survivors: " + String.join(", ", plan.survivors()));
        lines.add(
                "removed for ever: "
                        + (plan.lost().isEmpty()
                                ? "no further node"
                                : String.join(", ", plan.lost())));
        lines.add("");
        TextTable table = new TextTable("TABLE", "SHARDS", "WHAT MAY BE LOST");
        table.row(
                "system",
                "1",
                plan.catalogMayLack()
                        ? "the latest changes of tables, users and settings"
                        : "nothing");
        for (PlanSummary.Table each : plan.tables())
            table.row(each.name(), Integer.toString(each.shards()), loss(each));
        lines.addAll(table.lines());
        lines.add("");
        for (PlanSummary.Table each : plan.tables())
            if (changesProtocol(each))
                lines.add(
                        each.name()
                                + " becomes a "
                                + each.protocol()
                                + " table: its protocol needs more than one replica. Each shard keeps the rows of one survivor, which no other replica confirms.");
        if (plan.committed() + plan.undecided() > 0)
            lines.add(
                    "Unfinished transactions: "
                            + plan.committed()
                            + " are known to be committed, and are finished; "
                            + plan.undecided()
                            + " are rolled back unless their deciding shard has the commit, or all their shards have voted for them.");
        if (plan.tables().stream()
                .anyMatch(each ->
                        !each.leaderless()
                                && (each.behind() > 0
                                        || !each.empty().isEmpty()
                                        || !each.damaged().isEmpty())))
            lines.add(
                    "Where writes are lost, a transaction over several shards may remain in part.");
        return lines;
    }

    private static boolean changesProtocol(PlanSummary.Table table) {
        return table.formerOptions().containsKey("replication");
    }

    private static String formerFlags(PlanSummary.Table table) {
        StringBuilder flags = new StringBuilder(" --replicas " + table.replicas());
        table.formerOptions()
                .forEach((key, value) -> flags.append(" --" + key.replace('_', '-') + " " + value));
        return flags.toString();
    }

    private static boolean isLostJournal(PlanSummary.Table table) {
        return JournalName.isOne(table.name()) && !table.empty().isEmpty();
    }

    private static String loss(PlanSummary.Table table) {
        if (isLostJournal(table))
            return "the TENTATIVE COMMITS that this lost side had not replayed; no backup has them";
        List<String> parts = new ArrayList<>();
        if (!table.empty().isEmpty())
            parts.add(
                    "ALL ROWS in "
                            + table.empty().stream()
                                    .map(KeyRange::toString)
                                    .collect(Collectors.joining(" "))
                            + ", which no survivor has");
        if (!table.damaged().isEmpty())
            parts.add(
                    "DAMAGED: rows in "
                            + table.damaged().stream()
                                    .map(KeyRange::toString)
                                    .collect(Collectors.joining(" "))
                            + " may be missing or outdated");
        if (table.behind() > 0)
            parts.add(
                    table.lastWrite()
                                    .map(time ->
                                            "writes after " + Instant.ofEpochMilli(time.millis()))
                                    .orElse(
                                            table.leaderless()
                                                    ? "writes that reached no survivor"
                                                    : "the latest writes")
                            + ", in "
                            + table.behind()
                            + (table.behind() == 1 ? " shard" : " shards"));
        return parts.isEmpty() ? "nothing" : String.join("; ", parts);
    }

    List<String> nextSteps(int foldersHere) {
        List<String> lines = new ArrayList<>(List.of("", "Recovered. Next:"));
        if (foldersHere < plan.survivors().size())
            lines.add(
                    "- Recover the other survivors with the same files; each must show plan "
                            + plan.id()
                            + ".");
        lines.add("- Start the survivors, and new nodes with empty folders, new names and --join.");
        for (PlanSummary.Table table : plan.tables()) {
            if (JournalName.isOne(table.name())) continue;
            if (table.leaderless())
                lines.add(
                        "- "
                                + table.name()
                                + " gets its replicas back by itself with "
                                + table.replicas()
                                + " nodes; until then it may lack its quorums.");
            else if (changesProtocol(table))
                lines.add(
                        "- "
                                + table.name()
                                + " is a "
                                + table.protocol()
                                + " table now. With enough nodes: capstan table create NAME"
                                + formerFlags(table)
                                + ", and copy the rows with kv export and kv import.");
            else if (table.replicas() > 1)
                lines.add(
                        "- "
                                + table.name()
                                + " has one replica now. With enough nodes: capstan table alter "
                                + table.name()
                                + formerFlags(table));
        }
        plan.tables().stream()
                .filter(PlanText::isLostJournal)
                .flatMap(table -> JournalName.of(table.name()).stream())
                .map(JournalName::database)
                .distinct()
                .forEach(database ->
                        lines.add(
                                "- In the SQL database "
                                        + database
                                        + ", run SELECT capstan_remove_side(SIDE, true) for each lost side in the view capstan_sides."));
        lines.add("- In each SQL database, run CHECK DATABASE.");
        return lines;
    }
}
