package io.capstan.cli.txn;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Transactions;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan txn`: the transactions that the shards know about.
@Command(
        name = "txn",
        description = "Shows who waits for whom, and settles unknown outcomes.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "`capstan kv txn` runs a transaction."})
public final class TxnCommand implements Runnable {
    private static final Duration WATCH_PAUSE = Duration.ofMillis(100);

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    private TxnCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new TxnCommand(terminal))
                .addSubcommand(new TxnShowCommand(terminal));
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "a command is missing: list or show; `capstan kv txn` runs a transaction");
    }

    @Command(
            name = "list",
            description = "Lists the transactions that hold locks, wait or are committing.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Exit codes: 0 done, 1 failed, 2 some shards did not answer, 64 wrong usage."
            })
    int list(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print JSON, one object per line.")
                    boolean json,
            @Option(
                            names = "--watch",
                            description =
                                    "Ask all shards ten times a second, and print each changed"
                                            + " list.")
                    boolean watch) {
        return server.withClient(
                terminal,
                client -> {
                    Transactions.ActivityReport shown = client.transactions().list();
                    print(shown, json);
                    while (watch && !terminal.out().checkError()) {
                        LockSupport.parkNanos(WATCH_PAUSE.toNanos());
                        Transactions.ActivityReport current = client.transactions().list();
                        if (!current.equals(shown)) print(current, json);
                        shown = current;
                    }
                    return shown.silentShards().isEmpty() ? ExitCode.OK : ExitCode.UNKNOWN;
                });
    }

    private void print(Transactions.ActivityReport report, boolean json) {
        if (json)
            report.activities()
                    .forEach(each -> terminal.out().println(ActivityFormatter.json(each)));
        else if (!report.activities().isEmpty())
            ActivityFormatter.text(report.activities()).forEach(terminal.out()::println);
        else if (report.silentShards().isEmpty())
            terminal.out().println("no transaction holds locks, waits or is committing");
        terminal.out().flush();
        if (!report.silentShards().isEmpty())
            terminal.err()
                    .println(
                            "capstan txn list: shards "
                                    + report.silentShards()
                                    + " did not answer, so the list may be incomplete; check"
                                    + " `capstan status`");
    }
}
