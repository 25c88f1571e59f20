package io.capstan.saga.engine.step;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.saga.KeyOperation;
import io.capstan.client.transaction.Savepoint;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.Trait;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Row;
import io.capstan.saga.engine.port.Grants;
import io.capstan.saga.engine.rules.Attempt;
import io.capstan.saga.engine.rules.AttemptOutcome;
import io.capstan.saga.engine.rules.AttemptOutcome.Kind;
import io.capstan.saga.store.SagaTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Runs steps that are transactions on key-value tables, and the inquiries of all database steps.
final class KeyValueSteps {
    private final CapstanClient client;
    private final SagaTable sagas;
    private final Grants grants;

    KeyValueSteps(CapstanClient client, SagaTable sagas, Grants grants) {
        this.client = client;
        this.sagas = sagas;
        this.grants = grants;
    }

    AttemptOutcome run(Attempt attempt, List<KeyOperation> operations, Duration time) {
        TransactionOptions options = TransactionOptions.DEFAULT.withDeadline(time);
        try {
            return sagas.call(table ->
                    client.transact(
                            options,
                            transaction ->
                                    new StepGuard(attempt, new GuardRows(transaction, table))
                                            .run(() -> work(attempt, operations, transaction))));
        } catch (CapstanException failure) {
            return failure.code()
                    .map(KeyValueSteps::kindOf)
                    .orElse(Kind.UNKNOWN)
                    .because(
                            failure.outcome() instanceof Outcome.Unknown(String reason)
                                    ? reason
                                    : String.valueOf(failure.getMessage()));
        }
    }

    private AttemptOutcome work(
            Attempt attempt, List<KeyOperation> operations, Transaction transaction) {
        var values = new Values(attempt.plan(), attempt.step(), attempt.results());
        var work = new KeyOperations(transaction, values);
        String owner = attempt.plan().owner();
        Permissions permissions = grants.of(owner);
        Map<String, Table> tables = new TreeMap<>();
        Savepoint before = transaction.savepoint();
        try {
            for (KeyOperation operation : operations) {
                Bytes key = Bytes.utf8(values.text(operation.key()));
                for (Privilege needed : privileges(operation)) {
                    var grant = new Grant(needed, operation.table(), key);
                    if (!permissions.include(grant))
                        throw StepFailure.denied(Permissions.denial(owner, grant));
                }
                Table table = tables.computeIfAbsent(operation.table(), this::table);
                if (table.entry().gateway().isPresent())
                    throw StepFailure.denied(
                            "table "
                                    + operation.table()
                                    + " belongs to a gateway; use that gateway's clients");
                work.apply(operation, table, key);
            }
            return new AttemptOutcome.Done(values.result());
        } catch (StepFailure failure) {
            if (failure.outcome().kind() != Kind.REFUSED) throw failure;
            transaction.rollbackTo(before);
            return failure.outcome();
        }
    }

    /// Throws what every attempt would meet. The grants for each key are checked when it is known.
    void check(String owner, List<KeyOperation> operations) {
        Permissions permissions = grants.of(owner);
        for (KeyOperation operation : operations)
            for (Privilege needed : privileges(operation))
                if (!permissions.includeSomeKeys(needed, operation.table()))
                    throw StepFailure.denied(
                            Permissions.denial(owner, Grant.on(needed, operation.table())));
        operations.stream()
                .map(KeyOperation::table)
                .distinct()
                .forEach(name -> {
                    if (!table(name).policy().has(Trait.TRANSACTIONS))
                        throw StepFailure.denied("table " + name + " has no transactions");
                });
    }

    /// Grants go by name, so the name is looked up for each attempt.
    private Table table(String name) {
        try {
            return client.table(name);
        } catch (CapstanException failure) {
            if (!failure.is(ErrorCode.UNKNOWN_TABLE)) throw failure;
            throw StepFailure.denied("there is no table " + name);
        }
    }

    private static List<Privilege> privileges(KeyOperation operation) {
        return switch (operation) {
            case KeyOperation.Get _, KeyOperation.Require _ -> List.of(Privilege.READ);
            case KeyOperation.Put _, KeyOperation.Delete _ -> List.of(Privilege.WRITE);
            case KeyOperation.Add _ -> List.of(Privilege.READ, Privilege.WRITE);
        };
    }

    private static Kind kindOf(ErrorCode code) {
        return switch (code) {
            case NOT_TRANSACTIONAL, KEY_TOO_LARGE, VALUE_TOO_LARGE, TRANSACTION_TOO_LARGE ->
                    Kind.DENIED;
            default -> Kind.FAILED;
        };
    }

    private record GuardRows(Transaction transaction, Table table) implements StepGuard.Rows {
        @Override
        public List<@Nullable Bytes> get(List<Bytes> keys) {
            Map<Bytes, Row> rows = transaction.getAll(table, keys);
            List<@Nullable Bytes> values = new ArrayList<>();
            for (Bytes key : keys) values.add(rows.containsKey(key) ? rows.get(key).value() : null);
            return values;
        }

        @Override
        public void write(Bytes key, @Nullable Bytes value) {
            if (value == null) transaction.delete(table, key);
            else transaction.put(table, key, value);
        }
    }
}
