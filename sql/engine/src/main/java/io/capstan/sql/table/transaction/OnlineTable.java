package io.capstan.sql.table.transaction;

import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.Trust;
import java.util.function.Function;

/// One definition of a table whose indexes change while its writers go on. All methods run
/// transactions of their own.
public record OnlineTable(Database database, TableDefinition definition) {

    /// For so long a transaction may begin to write a table without looking at its definition.
    public static final long UNCHECKED_WRITE_MILLIS = Trust.EARLIER_CHECK.micros() / 1000;

    /// Whether writers that know only the definition before this one can still commit. If not, the
    /// session's next snapshot has all that they have committed.
    public boolean admitsEarlierWriters() {
        return database.computeSeparately(TableVersionRow.of(definition)::hasPredecessor);
    }

    public void excludeEarlierWriters() {
        database.runSeparately(TableVersionRow.of(definition)::retirePredecessor);
    }

    /// Runs work that reads and commits only while the table has this version. It may be repeated.
    public <T> T write(Function<KvTransaction, T> work) {
        TableVersionRow version = TableVersionRow.of(definition);
        return database.computeSeparately(separate -> {
            version.expect(separate);
            T result = work.apply(separate);
            version.expect(separate);
            return result;
        });
    }
}
