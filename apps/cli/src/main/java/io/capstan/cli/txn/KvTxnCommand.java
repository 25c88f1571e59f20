package io.capstan.cli.txn;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanException;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.server.port.IoErrorText;
import io.capstan.transfer.read.MalformedRow;
import io.capstan.transfer.read.RowSource;
import io.capstan.transfer.read.TextLines;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan kv txn`: runs steps as a transaction, and turns each failure into a line that says
/// where it happened and whether anything was written.
@Command(
        name = "txn",
        description = {
            "Runs steps from a file or a pipe as a transaction.",
            "A file is checked first and retried after conflicts. Standard input runs step",
            "by step. Nothing is written without the step `commit`."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Steps, one per line; put text with blanks in quotes:",
            "  table NAME      get KEY...        scan [FROM [UNTIL]]    prefix TEXT",
            "  put KEY VALUE   delete KEY        add KEY NUMBER",
            "  require KEY exists|absent         require KEY =|!=|<|<=|>|>= VALUE",
            "  lock KEY... [shared] [nowait|skip locked]",
            "  savepoint NAME  rollback to NAME  commit                 rollback",
            "",
            "--deadline limits the whole transaction. Without it, a request may take 10s,",
            "and the transaction 1m (step by step: 10m).",
            "Exit codes: 0 done, 1 failed, 2 outcome unknown, 64 wrong usage."
        })
public final class KvTxnCommand implements Callable<Integer> {
    private interface ScriptAction {
        void run(ScriptRunner runner) throws IOException;
    }

    private final Terminal terminal;
    private final InputStream standardInput;

    @Mixin private ServerOptions server = new ServerOptions();

    @Mixin private TransactionFlags flags = new TransactionFlags();

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "The steps (default: -, standard input).")
    private String file = RowSource.STANDARD_INPUT;

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description = "The table until a step names another (default: ${DEFAULT-VALUE}).")
    private String table = "demo";

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "The input's encoding (default: by its byte-order mark, else UTF-8).")
    private @Nullable String encoding;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    public KvTxnCommand(Terminal terminal, InputStream standardInput) {
        this.terminal = terminal;
        this.standardInput = standardInput;
    }

    @Override
    public Integer call() {
        if (encoding != null && !TextLines.isEncoding(encoding))
            throw server.usage(
                    "there is no encoding '" + encoding + "'; try windows-1252 or UTF-16LE");
        if (file.equals(RowSource.STANDARD_INPUT)) return runStepByStep(standardInput);
        try (RowSource source = RowSource.of(file)) {
            if (!source.isFile()) return runStepByStep(source.in());
            TransactionOptions options = flags.options(server, true);
            List<Step> steps = reader(source.in(), options).readAll();
            return run(options, runner -> runner.runWithRetries(steps));
        } catch (MalformedRow e) {
            return failed(e.in(inputName()));
        } catch (IOException e) {
            return unreadable(e);
        }
    }

    private int runStepByStep(InputStream in) {
        TransactionOptions options = flags.options(server, false);
        return run(
                options,
                runner -> {
                    if (Optional.ofNullable(System.console())
                            .filter(Console::isTerminal)
                            .isPresent())
                        terminal.err()
                                .println(
                                        "Type one step per line, then `commit` or `rollback`."
                                                + " Ctrl-D leaves.");
                    runner.runStepByStep(reader(in, options));
                });
    }

    private StepReader reader(InputStream in, TransactionOptions options) throws IOException {
        return new StepReader(in, Optional.ofNullable(encoding), table, options.readOnly());
    }

    private int run(TransactionOptions options, ScriptAction action) {
        return server.withClient(
                terminal,
                client -> {
                    ScriptRunner runner =
                            new ScriptRunner(
                                    client, options, flags.protocol(), terminal.out(), json);
                    try {
                        action.run(runner);
                        return ExitCode.OK;
                    } catch (CapstanException | StepFailure e) {
                        if (e instanceof CapstanException failure
                                && runner.mayHaveCommitted(failure)) {
                            runner.printUnknown();
                            throw failure;
                        }
                        return failed(inputName() + ":" + runner.line() + ": " + e.getMessage());
                    } catch (MalformedRow e) {
                        return failed(e.in(inputName()));
                    } catch (IOException e) {
                        return unreadable(e);
                    }
                });
    }

    private int unreadable(IOException cause) {
        return failed("cannot read " + inputName() + ": " + IoErrorText.of(cause));
    }

    private int failed(String problem) {
        terminal.err()
                .println(
                        "capstan kv txn: "
                                + problem
                                + (problem.endsWith("?") ? "" : ".")
                                + " This transaction wrote nothing.");
        return ExitCode.FAILED;
    }

    private String inputName() {
        return file.equals(RowSource.STANDARD_INPUT) ? "stdin" : file;
    }
}
