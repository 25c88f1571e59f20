package io.capstan.verify.transaction;

import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.core.random.Randomness;
import io.capstan.core.transaction.Isolation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Transfers between accounts, half of them with locks, and reads of all balances.
record BankWorkload(Isolation isolation) implements TransactionWorkload {
    static final long TOTAL = 1_200;
    private static final int ACCOUNTS = 12;
    private static final int MAX_AMOUNT = 30;
    private static final String GROUP = "account";

    @Override
    public OperationWorkload kind() {
        return OperationWorkload.BANK;
    }

    /// READ COMMITTED keeps the total too: it loses no update, and one statement reads one
    /// snapshot.
    @Override
    public IsolationLevel expectedLevel() {
        return isolation == Isolation.SERIALIZABLE
                ? IsolationLevel.SERIALIZABLE
                : IsolationLevel.SNAPSHOT_ISOLATION;
    }

    @Override
    public Map<String, String> initialRows() {
        Map<String, String> rows = new TreeMap<>();
        keys().forEach(key -> rows.put(key, Long.toString(TOTAL / ACCOUNTS)));
        return rows;
    }

    @Override
    public Program next(Randomness random, boolean readOnly, long nanos, LongSupplier unique) {
        if (!readOnly) return transfer(random);
        if (random.nextBoolean()) return readAll(GROUP);
        if (isolation == Isolation.READ_COMMITTED || random.nextBoolean())
            return read(rows -> rows.scanPrefix(GROUP));
        return read(rows -> {
            Map<String, String> found = new TreeMap<>();
            for (String key : keys()) found.putAll(rows.getAll(List.of(key)));
            return found;
        });
    }

    @Override
    public Program readAll(String group) {
        return read(rows -> rows.getAll(keys()));
    }

    private static Program read(Function<Rows, Map<String, String>> how) {
        return new Program(GROUP, true, "read", Value.nil(), how.andThen(BankWorkload::balances));
    }

    private static Value balances(Map<String, String> found) {
        LinkedHashMap<Value, Value> balances = new LinkedHashMap<>();
        for (int account = 0; account < ACCOUNTS; account++) {
            String balance = found.get(GROUP + account);
            balances.put(
                    Value.of(account),
                    balance == null ? Value.nil() : Value.of(Long.parseLong(balance)));
        }
        return new Value.MapValue(balances);
    }

    /// Locks are taken in no fixed order, so that deadlocks occur.
    private Program transfer(Randomness random) {
        int from = random.below(ACCOUNTS);
        int to = (from + 1 + random.below(ACCOUNTS - 1)) % ACCOUNTS;
        int wanted = 1 + random.below(MAX_AMOUNT);
        boolean locks = random.nextBoolean();
        List<String> keys = List.of(GROUP + from, GROUP + to);
        return new Program(
                GROUP,
                false,
                "transfer",
                transferValue(from, to, wanted),
                rows -> {
                    if (locks || rows.canLoseUpdatesAt(isolation)) keys.forEach(rows::lock);
                    Map<String, String> found = rows.getAll(keys);
                    long source = Long.parseLong(found.getOrDefault(keys.getFirst(), "0"));
                    long target = Long.parseLong(found.getOrDefault(keys.getLast(), "0"));
                    long amount = Math.min(wanted, source);
                    rows.put(keys.getFirst(), Long.toString(source - amount));
                    rows.put(keys.getLast(), Long.toString(target + amount));
                    return transferValue(from, to, amount);
                });
    }

    private static Value transferValue(int from, int to, long amount) {
        LinkedHashMap<Value, Value> fields = new LinkedHashMap<>();
        fields.put(new Value.Keyword("from"), Value.of(from));
        fields.put(new Value.Keyword("to"), Value.of(to));
        fields.put(new Value.Keyword("amount"), Value.of(amount));
        return new Value.MapValue(fields);
    }

    private static List<String> keys() {
        return IntStream.range(0, ACCOUNTS).mapToObj(account -> GROUP + account).toList();
    }
}
