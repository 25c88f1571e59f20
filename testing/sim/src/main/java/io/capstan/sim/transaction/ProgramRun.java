package io.capstan.sim.transaction;

import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.Step;
import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.transaction.Savepoint;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.sim.swarm.TransactionPlan.Program;
import io.capstan.sim.transaction.KeyGroup.TableKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// One run of a program in a transaction, and the steps that it observed.
final class ProgramRun {

    private static final double UNDONE_WRITES = 0.1;

    final List<Step> steps = new ArrayList<>();
    private final TransactionCore transaction;
    private final KeyGroup group;
    private final Randomness random;
    private final LongSupplier uniqueValues;
    private final double lockedWrites;

    ProgramRun(
            TransactionCore transaction,
            KeyGroup group,
            Randomness random,
            LongSupplier uniqueValues,
            double lockedWrites) {
        this.lockedWrites = lockedWrites;
        this.transaction = transaction;
        this.group = group;
        this.random = random;
        this.uniqueValues = uniqueValues;
    }

    Promise<Nothing> readAll() {
        if (group.program() == Program.LOCKED_APPEND)
            return Promise.forEach(group.keys(), this::read);
        boolean scans = group.program() == Program.PHANTOM || random.chance(0.2);
        List<TableEntry> tables = random.nextBoolean() ? group.tables() : group.tables().reversed();
        return Promise.forEach(
                tables,
                table -> {
                    List<TableKey> keys =
                            group.keys().stream().filter(key -> key.table().equals(table)).toList();
                    Promise<Map<Bytes, Row>> found =
                            scans
                                    ? scan(table, Bytes.EMPTY, new TreeMap<>())
                                    : transaction.get(
                                            table, keys.stream().map(TableKey::key).toList());
                    return found.map(rows -> {
                        for (TableKey key : keys) {
                            Value value = group.valueOf(valueIn(rows, key));
                            steps.add(
                                    scans && value.isNil()
                                            ? Step.miss(key.name())
                                            : Step.read(key.name(), value));
                        }
                        return rows;
                    });
                });
    }

    /// Writes at least one row.
    Promise<Nothing> update() {
        return switch (group.program()) {
            case BANK -> {
                long amount = random.between(1, 2);
                TableKey to = anyKey();
                yield add(anyKey(), -amount).then(_ -> add(to, amount));
            }
            case PHANTOM -> {
                TableKey key = anyKey();
                yield readAll().then(_ -> write(key));
            }
            case LIST_APPEND, LOCKED_APPEND, RW_REGISTER ->
                    Promise.forEach(
                                    Stream.generate(this::anyKey).limit(random.below(4)).toList(),
                                    key -> random.nextBoolean() ? read(key) : write(key))
                            .then(_ -> write(anyKey()));
        };
    }

    private TableKey anyKey() {
        return random.pick(group.keys());
    }

    private Promise<Map<Bytes, Row>> scan(TableEntry table, Bytes more, Map<Bytes, Row> rows) {
        return transaction
                .scan(table, group.prefix(), group.prefix().prefixEnd(), 2, more, false)
                .then(page -> {
                    page.rows().forEach(row -> rows.put(row.key(), row));
                    return page.more().isEmpty()
                            ? Promise.of(rows)
                            : scan(table, page.more(), rows);
                });
    }

    private Promise<Nothing> read(TableKey key) {
        Promise<Bytes> value =
                group.program() == Program.LOCKED_APPEND
                        ? lock(key, random.chance(0.7) ? LockMode.SHARED : LockMode.EXCLUSIVE)
                        : get(key);
        return value.map(stored -> observed(Step.read(key.name(), group.valueOf(stored))));
    }

    private Promise<Nothing> write(TableKey key) {
        if (random.chance(UNDONE_WRITES)) {
            Savepoint before = transaction.savepoint();
            put(anyKey(), Bytes.ofLong(-1));
            transaction.rollbackTo(before);
        }
        long value = uniqueValues.getAsLong();
        if (group.program() == Program.RW_REGISTER) {
            put(key, Bytes.ofLong(value));
            return Promise.of(observed(Step.write(key.name(), Value.of(value))));
        }
        return getToWrite(key)
                .map(list -> {
                    put(key, list.concat(Bytes.ofLong(value)));
                    return observed(Step.append(key.name(), Value.of(value)));
                });
    }

    private Promise<Nothing> add(TableKey account, long amount) {
        return getToWrite(account)
                .map(stored -> {
                    long balance = amount + (stored.isEmpty() ? 0 : stored.longAt(0));
                    if (balance == 0)
                        transaction.write(account.table(), new Mutation.Delete(account.key()));
                    else put(account, Bytes.ofLong(balance));
                    return Nothing.NOTHING;
                });
    }

    private Promise<Bytes> getToWrite(TableKey key) {
        return random.chance(lockedWrites) ? lock(key, LockMode.EXCLUSIVE) : get(key);
    }

    private Promise<Bytes> get(TableKey key) {
        return transaction.get(key.table(), List.of(key.key())).map(rows -> valueIn(rows, key));
    }

    private Promise<Bytes> lock(TableKey key, LockMode mode) {
        return transaction
                .lock(key.table(), List.of(key.key()), mode, WaitPolicy.WAIT)
                .map(locked -> valueIn(locked.rows(), key));
    }

    private void put(TableKey key, Bytes value) {
        transaction.write(key.table(), new Mutation.Put(key.key(), value));
    }

    private Nothing observed(Step step) {
        steps.add(step);
        return Nothing.NOTHING;
    }

    private static Bytes valueIn(Map<Bytes, Row> rows, TableKey key) {
        Row row = rows.get(key.key());
        return row == null ? Bytes.EMPTY : row.value();
    }
}
