package io.capstan.cli.kv;

import io.capstan.cli.common.ConsistencyOptions;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Response;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.json.JsonObject;
import io.capstan.transfer.row.RowJson;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan kv scan`: prints rows of a table in a range of keys, page by page. Each page is read at
/// the level asked for; the pages are not one snapshot.
@Command(
        name = "scan",
        description = {
            "Prints rows as KEY<TAB>VALUE.",
            "Each concurrent value of a row has a line of its own.",
            "Rows of a hash table come in the order of their keys' hashes.",
            "A scan holds its level in each shard; over all shards it is not one snapshot."
        },
        mixinStandardHelpOptions = true)
final class ScanCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Mixin private ServerOptions server = new ServerOptions();

    @Mixin private TableOptions common = new TableOptions();

    @Mixin private ResponseOptions answers = new ResponseOptions();

    @Mixin private ConsistencyOptions read = new ConsistencyOptions();

    @Option(names = "--from", paramLabel = "KEY", description = "Begin with this key.")
    private @Nullable String from;

    @Option(names = "--until", paramLabel = "KEY", description = "End before this key.")
    private @Nullable String until;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Print only keys that begin with this text.")
    private @Nullable String prefix;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Print at most so many rows (default: all).")
    private long limit = Long.MAX_VALUE;

    ScanCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (limit < 1) throw usage("--limit must be at least 1, not " + limit);
        if (prefix != null && (from != null || until != null))
            throw usage("--prefix cannot be combined with --from or --until");
        Bytes first = Bytes.utf8(prefix != null ? prefix : from == null ? "" : from);
        Bytes end = prefix != null ? first.prefixEnd() : Bytes.utf8(until == null ? "" : until);
        if (!end.isEmpty() && first.compareTo(end) >= 0)
            throw usage("--from must be a key before --until");
        read.check();
        return answers.withSession(server, terminal, client -> print(client, first, end));
    }

    private int print(CapstanClient client, Bytes first, Bytes end) {
        Table table = common.openTable(client, read);
        long left = limit;
        boolean allText = true;
        Bytes after = Bytes.EMPTY;
        do {
            int rows = (int) Math.min(left, Query.MAX_ROWS);
            Response<CapstanClient.Page> answer =
                    table.withReceipts().page(first, end, rows, after, read.readOptions(table));
            CapstanClient.Page page = answer.value();
            for (Row row : page.rows()) {
                terminal.out().println(line(row));
                allText &= RowJson.isText(row.key()) && RowJson.isText(row.value());
            }
            tell(answer.receipt());
            left -= page.rows().size();
            after = page.more();
        } while (!after.isEmpty() && left > 0);
        if (!allText && !common.json())
            terminal.err()
                    .println(
                            "capstan kv scan: some rows are not UTF-8 text and are not printed as"
                                    + " they are; --json prints their bytes");
        return ExitCode.OK;
    }

    /// Prints the receipt of one page; pages may hold different levels.
    private void tell(Receipt receipt) {
        if (common.json() && answers.receipt())
            terminal.out().println(answers.json(terminal, new JsonObject(), receipt));
        else answers.printReceipt(terminal, receipt);
    }

    private String line(Row row) {
        return common.json()
                ? new JsonObject()
                        .putFields(out -> RowJson.writeFields(out, row.key(), row.value()))
                        .toString()
                : row.key().utf8() + "\t" + row.value().utf8();
    }

    private ParameterException usage(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
