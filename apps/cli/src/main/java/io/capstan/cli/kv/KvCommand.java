package io.capstan.cli.kv;

import io.capstan.cli.common.ConsistencyOptions;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.trace.TraceOption;
import io.capstan.client.net.Response;
import io.capstan.client.net.Siblings;
import io.capstan.client.net.Table;
import io.capstan.client.net.TableWithReceipts;
import io.capstan.core.Bytes;
import io.capstan.json.JsonObject;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan kv`: rows of a table, by key.
@Command(
        name = "kv",
        description = "Reads and writes the rows of a table, and imports and exports them.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Put -- before a key or value that begins with a dash: capstan kv put -- t -5",
            "Exit codes: 0 done, 1 failed or no such key, 2 outcome unknown, 64 wrong usage."
        })
public final class KvCommand implements Runnable {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    private KvCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new KvCommand(terminal))
                .addSubcommand(new ScanCommand(terminal))
                .addSubcommand(new ImportCommand(terminal))
                .addSubcommand(new ExportCommand(terminal));
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "a command is missing: put, get, delete, cas, scan, txn, import or export");
    }

    @Command(
            name = "put",
            description = "Stores a value under a key.",
            mixinStandardHelpOptions = true)
    int put(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin TraceOption trace,
            @Mixin ContextOption context,
            @Mixin TtlOption ttl,
            @Parameters(paramLabel = "KEY", description = "The row's key.") String key,
            @Parameters(paramLabel = "VALUE", description = "The row's value.") String value) {
        return answers.withSession(
                server,
                terminal,
                client -> {
                    Response<?> done =
                            trace.runTraced(
                                    terminal,
                                    server,
                                    common.openTable(client).withExpiry(ttl.expiry()),
                                    table ->
                                            table.withReceipts()
                                                    .put(
                                                            Bytes.utf8(key),
                                                            Bytes.utf8(value),
                                                            context.bytes()));
                    acknowledge(common, answers, done);
                    return ExitCode.OK;
                });
    }

    @Command(
            name = "get",
            description = {
                "Prints the value of a key. The exit code is 1 if there is none.",
                "In a table with conflict=siblings it prints each concurrent value in a line, and",
                "on standard error (with --json: in the object) the context that replaces them."
            },
            mixinStandardHelpOptions = true)
    int get(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin ConsistencyOptions read,
            @Mixin TraceOption trace,
            @Parameters(paramLabel = "KEY", description = "The row's key.") String key) {
        read.check();
        return answers.withSession(
                server,
                terminal,
                client -> {
                    Table table = common.openTable(client, read);
                    Response<Siblings> answer =
                            trace.runTraced(
                                    terminal,
                                    server,
                                    table,
                                    traced ->
                                            traced.withReceipts()
                                                    .siblings(
                                                            Bytes.utf8(key),
                                                            read.readOptions(table)));
                    return new GetPrinter(terminal, common, answers, key).print(answer);
                });
    }

    @Command(
            name = "delete",
            description = {
                "Removes a key and its value. It is no error if there is none.",
                "In a table with conflict=siblings it removes the values that --context names."
            },
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin ContextOption context,
            @Parameters(paramLabel = "KEY", description = "The row's key.") String key) {
        return answers.withSession(
                server,
                terminal,
                client -> {
                    TableWithReceipts table = common.openTable(client).withReceipts();
                    acknowledge(common, answers, table.delete(Bytes.utf8(key), context.bytes()));
                    return ExitCode.OK;
                });
    }

    @Command(
            name = "cas",
            description = {
                "Compares and sets: stores a value if the key has the expected one.",
                "Otherwise it changes nothing, and the exit code is 1."
            },
            mixinStandardHelpOptions = true)
    int compareAndSet(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin TraceOption trace,
            @Parameters(paramLabel = "KEY", description = "The row's key.") String key,
            @Parameters(paramLabel = "VALUE", description = "The new value.") String value,
            @Mixin TtlOption ttl,
            @ArgGroup(multiplicity = "1") Expectation expected) {
        return answers.withSession(
                server,
                terminal,
                client -> {
                    Response<Boolean> set =
                            trace.runTraced(
                                    terminal,
                                    server,
                                    common.openTable(client).withExpiry(ttl.expiry()),
                                    table ->
                                            table.withReceipts()
                                                    .compareAndSet(
                                                            Bytes.utf8(key),
                                                            expected.value(),
                                                            Bytes.utf8(value)));
                    tell(common, answers, new JsonObject().put("set", set.value()), set);
                    if (set.value()) return ExitCode.OK;
                    terminal.err()
                            .println(
                                    "capstan kv cas: the value of '"
                                            + key
                                            + "' is not the expected one; nothing has changed");
                    return ExitCode.FAILED;
                });
    }

    /// What a compare-and-set expects: a value, or none.
    static final class Expectation {
        @Option(
                names = "--expect",
                paramLabel = "EXPECTED",
                required = true,
                description = "The value that the key must have now.")
        private @Nullable String old;

        @Option(
                names = "--expect-absent",
                required = true,
                description = "The key must have no value now.")
        private boolean absent;

        Optional<Bytes> value() {
            return absent ? Optional.empty() : Optional.ofNullable(old).map(Bytes::utf8);
        }
    }

    private void acknowledge(TableOptions common, ResponseOptions answers, Response<?> done) {
        tell(common, answers, new JsonObject().put("acknowledged", 1), done);
    }

    private void tell(
            TableOptions common, ResponseOptions answers, JsonObject object, Response<?> answer) {
        if (common.json()) terminal.out().println(answers.json(terminal, object, answer.receipt()));
        else answers.printReceipt(terminal, answer.receipt());
    }
}
