package io.capstan.cli.txn;

import io.capstan.cli.common.TextTable;
import io.capstan.client.net.Transactions.ShardActivity;
import io.capstan.core.consistency.Durations;
import io.capstan.core.transaction.TransactionActivity;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.json.JsonObject;
import io.capstan.transfer.row.RowJson;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Formats what transactions hold and wait for, with advice for each state.
final class ActivityFormatter {
    private ActivityFormatter() {}

    static List<String> text(List<ShardActivity> activities) {
        TextTable table =
                new TextTable(
                        "TRANSACTION",
                        "STARTED",
                        "STATE",
                        "TABLE",
                        "SHARD",
                        "ROWS",
                        "KEY",
                        "BLOCKED BY");
        Set<TransactionActivity.State> states = EnumSet.noneOf(TransactionActivity.State.class);
        for (ShardActivity each : activities) {
            TransactionActivity activity = each.activity();
            states.add(activity.state());
            table.row(
                    activity.transaction().toString(),
                    started(activity),
                    label(activity.state()),
                    each.table().name(),
                    each.shard().toString(),
                    Integer.toString(activity.rows()),
                    activity.key().isEmpty() ? "-" : QuotedWords.excerpt(activity.key()),
                    activity.blockers().stream()
                            .map(TransactionId::toString)
                            .collect(Collectors.joining(", ")));
        }
        List<String> lines = new ArrayList<>(table.lines());
        lines.add("");
        states.forEach(state -> lines.add(label(state) + ": " + advice(state)));
        return lines;
    }

    static JsonObject json(ShardActivity each) {
        TransactionActivity activity = each.activity();
        return new JsonObject()
                .put("transaction", activity.transaction())
                .put("started", started(activity))
                .put("state", label(activity.state()))
                .put("table", each.table().name())
                .put("shard", each.shard())
                .put("rows", activity.rows())
                .put("blocked_by", activity.blockers())
                .putFields(out -> RowJson.writeFields(out, activity.key()));
    }

    private static String started(TransactionActivity activity) {
        return Instant.ofEpochMilli(activity.transaction().startMillis())
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    private static String label(TransactionActivity.State state) {
        return switch (state) {
            case HOLDS_LOCKS -> "holding";
            case WAITING -> "waiting";
            case PREPARED -> "prepared";
            case FINISHING -> "finishing";
            case VOTED -> "voted";
            case PRE_COMMITTED -> "pre-committed";
            case PRE_ABORTED -> "pre-aborted";
        };
    }

    private static String advice(TransactionActivity.State state) {
        return switch (state) {
            case HOLDS_LOCKS ->
                    "end it in its client, or stop that client; the locks then expire after "
                            + Durations.format(TransactionLimits.LOCK_LEASE)
                            + ".";
            case WAITING ->
                    "it continues when its blockers end. Deadlocks are resolved automatically.";
            case PREPARED ->
                    "it is committing, and is settled within seconds even if its coordinator"
                            + " failed. If it stays, check `capstan status`.";
            case VOTED, PRE_COMMITTED, PRE_ABORTED ->
                    "it is committing with 3pc, and is settled within seconds if a majority of its"
                            + " shards answers. If it stays, check `capstan status`.";
            case FINISHING ->
                    "it has committed, and other shards are still applying it. If it stays, check"
                            + " `capstan status`.";
        };
    }
}
