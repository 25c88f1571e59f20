package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Divides the keys of an available table between its rows and the
/// [claims][CellConstraints#isUniqueKey] of its unique keys, which lie elsewhere.
public record Claims(TableDefinition table) {
    boolean isClaim(Bytes key) {
        return key.intAt(0) != table.storage().id();
    }

    boolean areAmong(Collection<Bytes> keys) {
        for (Bytes key : keys) if (isClaim(key)) return true;
        return false;
    }

    /// The values of all keys, in their order. The claims are read first.
    List<@Nullable Bytes> read(
            List<Bytes> keys,
            Function<List<Bytes>, List<@Nullable Bytes>> claims,
            Function<List<Bytes>, List<@Nullable Bytes>> rows) {
        if (!areAmong(keys)) return rows.apply(keys);
        Iterator<@Nullable Bytes> ofClaims =
                claims.apply(keys.stream().filter(this::isClaim).toList()).iterator();
        Iterator<@Nullable Bytes> ofRows = rows.apply(rowsAmong(keys)).iterator();
        List<@Nullable Bytes> values = new ArrayList<>(keys.size());
        for (Bytes key : keys) values.add((isClaim(key) ? ofClaims : ofRows).next());
        return values;
    }

    public List<Bytes> rowsAmong(Collection<Bytes> keys) {
        return keys.stream().filter(key -> !isClaim(key)).toList();
    }
}
