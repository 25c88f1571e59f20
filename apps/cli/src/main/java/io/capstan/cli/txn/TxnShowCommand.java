package io.capstan.cli.txn;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Transactions;
import io.capstan.client.net.Transactions.ShardActivity;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.TransactionId;
import io.capstan.json.JsonObject;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan txn show`: whether a transaction has committed.
///
/// Invariants
/// 1. It aborts the transaction only if every shard has answered that it is not active there.
/// 2. Exit code 1 means that the transaction will never commit, so scripts may repeat its work.
///    Every failure to find out is exit code 2.
@Command(
        name = "show",
        description = {
            "Says whether a transaction committed, or what it is doing.",
            "If it has not committed and no shard sees it working, it is aborted, so that",
            "the answer is final."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Exit codes: 0 committed, 1 not committed, 2 not known yet, 64 wrong usage."})
final class TxnShowCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();

    @Parameters(
            paramLabel = "ID",
            description = "The id from an error message or from `capstan txn list`.")
    private String text = "";

    @Option(names = "--no-resolve", description = "Only look; never abort the transaction.")
    private boolean onlyLook;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    private boolean answered;

    TxnShowCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        TransactionId id =
                TransactionId.parse(text.strip())
                        .orElseThrow(() ->
                                server.usage(
                                        "'"
                                                + text
                                                + "' is not a transaction id; they look like"
                                                + " 1a2b3c4d5e6-0123456789abcdef"));
        int code = server.withClient(terminal, client -> show(client.transactions(), id));
        return answered ? code : ExitCode.UNKNOWN;
    }

    private int show(Transactions transactions, TransactionId id) {
        Transactions.ActivityReport report = transactions.list();
        List<ShardActivity> related = relatedTo(id, report.activities());
        boolean resolves = !onlyLook && related.isEmpty() && report.silentShards().isEmpty();
        Optional<HybridTime> commit =
                resolves ? transactions.resolve(id) : transactions.findCommit(id);
        answered = true;
        if (commit.isPresent()) {
            print(
                    id,
                    "committed",
                    "its writes took effect at " + Instant.ofEpochMilli(commit.get().millis()),
                    related);
            return ExitCode.OK;
        }
        if (resolves) {
            print(
                    id,
                    "not committed",
                    "it wrote nothing and never will; it is safe to run it again",
                    related);
            return ExitCode.FAILED;
        }
        print(
                id,
                related.isEmpty() ? "unknown" : "in progress",
                "it has not committed so far, but still may; ask again later",
                related);
        return ExitCode.UNKNOWN;
    }

    /// Its own activities, those of its blockers, and those that it blocks.
    private static List<ShardActivity> relatedTo(TransactionId id, List<ShardActivity> all) {
        Set<TransactionId> shown = new HashSet<>(List.of(id));
        for (ShardActivity each : all)
            if (each.activity().transaction().equals(id)) shown.addAll(each.activity().blockers());
        return all.stream()
                .filter(each ->
                        shown.contains(each.activity().transaction())
                                || each.activity().blockers().contains(id))
                .toList();
    }

    private void print(
            TransactionId id, String outcome, String detail, List<ShardActivity> related) {
        if (json) {
            JsonObject object =
                    new JsonObject()
                            .put("outcome", outcome)
                            .put("transaction", id)
                            .put("detail", detail)
                            .put(
                                    "activities",
                                    related.stream().map(ActivityFormatter::json).toList());
            terminal.out().println(object);
            return;
        }
        terminal.out().println(outcome + ": " + detail);
        if (!related.isEmpty()) ActivityFormatter.text(related).forEach(terminal.out()::println);
    }
}
