package io.capstan.client.net;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import java.util.List;

/// All concurrent values of one key, on tables that keep them (`conflict=siblings`); empty if the
/// key has none. Their order has no meaning.
///
/// A write with the [#context] replaces exactly these values: read, merge, write back. A write
/// without a context adds another value.
public record Siblings(List<Row> rows) {
    public Siblings {
        rows = List.copyOf(rows);
    }

    public List<Bytes> values() {
        return rows.stream().map(Row::value).toList();
    }

    /// The context of these values; empty if there was none, or the table keeps one value per key.
    public Bytes context() {
        return rows.isEmpty() ? Bytes.EMPTY : rows.getFirst().context();
    }
}
