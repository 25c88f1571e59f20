package io.capstan.sim.transaction;

import io.capstan.checker.history.Value;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.sim.swarm.TransactionPlan.Program;
import java.util.List;
import java.util.stream.IntStream;

/// A few keys with a common prefix, spread over the tables, that one program uses.
record KeyGroup(Program program, Bytes prefix, List<TableEntry> tables, List<TableKey> keys) {
    private static final int KEYS = 5;

    record TableKey(TableEntry table, Bytes key) {
        Value name() {
            return Value.of(key.utf8());
        }
    }

    static KeyGroup of(Program program, int number, List<TableEntry> tables) {
        Bytes prefix = Bytes.utf8(program.label() + number + "/");
        return new KeyGroup(
                program,
                prefix,
                tables,
                IntStream.range(0, KEYS)
                        .mapToObj(i ->
                                new TableKey(
                                        tables.get(i % tables.size()),
                                        prefix.concat(Bytes.utf8("k" + i))))
                        .toList());
    }

    /// What the checkers see of a row, whose value is a sequence of numbers. An account without a
    /// row has the balance 0.
    Value valueOf(Bytes stored) {
        if (stored.isEmpty()) return program == Program.BANK ? Value.of(0) : Value.nil();
        if (program == Program.BANK || program == Program.RW_REGISTER)
            return Value.of(stored.longAt(0));
        return Value.vector(
                IntStream.range(0, stored.length() / Long.BYTES)
                        .mapToObj(i -> Value.of(stored.longAt(i * Long.BYTES)))
                        .toArray(Value[]::new));
    }
}
