package io.capstan.cli.txn;

import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.LockedRows;
import io.capstan.client.transaction.Savepoint;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.WaitPolicy;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Carries out the steps of one run of a transaction, up to its end.
final class StepExecutor {
    private final Transaction transaction;
    private final Function<Step, Table> tables;
    private final StepPrinter printer;
    private final boolean locksConditions;
    private final Map<Bytes, Savepoint> savepoints = new HashMap<>();

    StepExecutor(
            Transaction transaction,
            TransactionOptions options,
            Function<Step, Table> tables,
            StepPrinter printer) {
        this.transaction = transaction;
        this.tables = tables;
        this.printer = printer;
        this.locksConditions = !options.readOnly() && options.isolation() != Isolation.SERIALIZABLE;
    }

    void execute(Step step) {
        switch (step.action()) {
            case Step.Get(List<Bytes> keys) ->
                    print(step, keys, transaction.getAll(tables.apply(step), keys), Set.of());
            case Step.Scan(Bytes from, Bytes until) ->
                    transaction.scan(
                            tables.apply(step),
                            from,
                            until,
                            row -> printer.row(step, row.key(), row.value()));
            case Step.Put(Bytes key, Bytes value) ->
                    transaction.put(tables.apply(step), key, value);
            case Step.Delete(Bytes key) -> transaction.delete(tables.apply(step), key);
            case Step.Add add -> add(step, add);
            case Step.Require condition -> require(step, condition);
            case Step.Lock lock -> {
                LockedRows locked =
                        transaction.lock(
                                tables.apply(step), lock.keys(), lock.mode(), lock.policy());
                print(step, lock.keys(), locked.rows(), Set.copyOf(locked.skipped()));
            }
            case Step.SetSavepoint(Bytes name) -> savepoints.put(name, transaction.savepoint());
            case Step.RollbackTo(Bytes name) ->
                    transaction.rollbackTo(Objects.requireNonNull(savepoints.get(name)));
            case Step.End _ -> {} // Whoever began the transaction ends it.
        }
    }

    private void print(Step step, List<Bytes> keys, Map<Bytes, Row> rows, Set<Bytes> skipped) {
        for (Bytes key : keys) {
            Row row = rows.get(key);
            if (skipped.contains(key)) printer.skipped(step, key);
            else if (row == null) printer.missing(step, key);
            else printer.row(step, key, row.value());
        }
    }

    private void add(Step step, Step.Add add) {
        Table table = tables.apply(step);
        BigDecimal before =
                DecimalText.parse(transaction.getForUpdate(table, add.key()).map(Row::value));
        Bytes sum = Bytes.utf8(before.add(add.amount()).toPlainString());
        transaction.put(table, add.key(), sum);
        printer.row(step, add.key(), sum);
    }

    private void require(Step step, Step.Require condition) {
        Table table = tables.apply(step);
        // Weaker levels do not check reads at the commit; the lock keeps the condition true.
        if (locksConditions)
            transaction.lock(table, List.of(condition.key()), LockMode.SHARED, WaitPolicy.WAIT);
        Optional<Bytes> value = transaction.get(table, condition.key()).map(Row::value);
        Comparison comparison = condition.comparison();
        if (comparison.holds(value, condition.operand())) return;
        throw new StepFailure(
                "`"
                        + QuotedWords.excerpt(condition.key())
                        + " "
                        + comparison.symbol
                        + (comparison.hasOperand()
                                ? " " + QuotedWords.excerpt(condition.operand())
                                : "")
                        + "` does not hold: "
                        + value.map(found -> "the value is " + QuotedWords.excerpt(found))
                                .orElse("there is no row"));
    }
}
