package io.capstan.cli.txn;

import io.capstan.cli.common.TableResolver;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.catalog.TransactionalTables;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Refusal;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.TransactionId;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Begins and ends the transactions of one input, and prints their results. Any exception rolls the
/// open transaction back.
final class ScriptRunner {
    /// The output of a file is held until its end, since a retry replaces it. More is refused.
    private static final int MAX_HELD_CHARACTERS = 64 << 20;

    /// Leaves [CapstanClient#transact] without a commit.
    private static final class RollbackRequested extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final CapstanClient client;
    private final TransactionOptions options;
    private final Optional<CommitProtocol> protocol;
    private final PrintWriter out;
    private final StepPrinter printer;
    private final Map<String, Table> tables = new HashMap<>();
    private final StringBuilder held = new StringBuilder();
    private Optional<TransactionId> id = Optional.empty();
    private boolean writesOrLocks;
    private boolean committing;
    private long line = 1;

    ScriptRunner(
            CapstanClient client,
            TransactionOptions options,
            Optional<CommitProtocol> protocol,
            PrintWriter out,
            boolean json) {
        this.client = client;
        this.options = options;
        this.protocol = protocol;
        this.out = out;
        this.printer = new StepPrinter(json, out::println);
    }

    /// Runs one complete transaction, again after each conflict or deadlock.
    void runWithRetries(List<Step> steps) {
        for (Step step : steps) if (step.usesTable()) tableOf(step);
        try {
            client.transact(
                    options,
                    transaction -> {
                        held.setLength(0);
                        StepExecutor executor =
                                start(transaction, new StepPrinter(printer.json(), this::hold));
                        for (Step step : steps) execute(executor, step);
                        if (!committing) throw new RollbackRequested();
                        return true;
                    });
        } catch (RollbackRequested e) {
            // The steps have ended as they asked to.
        }
        out.append(held);
        printEnd();
    }

    /// Runs each step as it arrives. Nothing is retried: later steps may depend on what was
    /// printed.
    void runStepByStep(StepReader reader) throws IOException {
        for (Optional<Step> first = Optional.of(reader.first());
                first.isPresent();
                first = reader.next()) {
            line = first.get().line();
            try (Transaction transaction = client.begin(options)) {
                StepExecutor executor = start(transaction, printer);
                for (Step step = first.get(); ; step = reader.next().orElseThrow()) {
                    execute(executor, step);
                    out.flush();
                    if (step.isEnd()) break;
                }
                if (committing) transaction.commit();
            }
            printEnd();
        }
    }

    /// The line of the step that ran last.
    long line() {
        return line;
    }

    /// Whether the transaction may have committed despite this failure.
    boolean mayHaveCommitted(CapstanException failure) {
        return committing && failure.isUnknown();
    }

    void printUnknown() {
        printer.outcome("unknown", id.orElseThrow());
    }

    private StepExecutor start(Transaction transaction, StepPrinter results) {
        id = Optional.of(transaction.id());
        protocol.ifPresent(transaction::useCommitProtocol);
        writesOrLocks = false;
        return new StepExecutor(transaction, options, this::tableOf, results);
    }

    private void execute(StepExecutor executor, Step step) {
        line = step.line();
        writesOrLocks |= step.writesOrLocks();
        committing = step.action() instanceof Step.End end && end.commits();
        executor.execute(step);
    }

    /// A transaction that only reads has no outcome that the cluster could be asked about.
    private void printEnd() {
        if (writesOrLocks)
            printer.outcome(committing ? "committed" : "rolled back", id.orElseThrow());
        committing = false;
        out.flush();
    }

    private void hold(String result) {
        if (held.length() + result.length() > MAX_HELD_CHARACTERS)
            throw new StepFailure(
                    "the output exceeds "
                            + (MAX_HELD_CHARACTERS >> 20)
                            + " MiB; read less, or pass the steps on standard input");
        held.append(result).append('\n');
    }

    private Table tableOf(Step step) {
        line = step.line();
        return tables.computeIfAbsent(step.table(), this::openTable);
    }

    private Table openTable(String name) {
        Table table =
                new TableResolver(client)
                        .open(
                                name,
                                TableResolver.Use.OVERWRITE,
                                stored ->
                                        client.table(
                                                stored,
                                                ReadOptions.at(Consistency.LINEARIZABLE)
                                                        .orElse(Consistency.EVENTUAL)));
        Optional<Refusal> refusal = TransactionalTables.refusal(table.entry());
        if (refusal.isPresent())
            throw CapstanException.refused(refusal.get().code(), refusal.get().message());
        return table;
    }
}
