package io.capstan.cql.system;

import static java.util.Objects.requireNonNull;

import io.capstan.core.Bytes;
import io.capstan.cql.row.ElementCells;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Keys;
import io.capstan.cql.schema.Table;
import io.capstan.cql.store.LiveRow;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.Scalar;
import io.capstan.cql.type.ScalarText;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A row of a system table while it is built. Columns that the table lacks are ignored.
final class SystemRow {
    private final Table table;
    private final Map<String, Bytes> values = new LinkedHashMap<>();

    SystemRow(Table table) {
        this.table = table;
    }

    /// The value is [Bytes], a list or map of texts, or something whose text the column's type
    /// parses.
    SystemRow with(String name, Object value) {
        Column column = table.column(name);
        if (column != null) values.put(name, encode(column.type(), value));
        return this;
    }

    private static Bytes encode(CqlType type, Object value) {
        if (value instanceof Bytes bytes) return bytes;
        if (type instanceof Scalar scalar) return ScalarText.parse(scalar, value.toString());
        Stream<?> parts =
                value instanceof Map<?, ?> map
                        ? map.entrySet().stream()
                                .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
                        : ((List<?>) value).stream();
        return Elements.joinSorted(type, parts.map(part -> Bytes.utf8(part.toString())).toList());
    }

    Bytes partitionKey() {
        return Keys.partition(valuesOf(table.partitionKey()));
    }

    LiveRow toLiveRow() {
        var cells = new ArrayList<>(List.of(Cell.marker(0)));
        values.forEach((name, value) -> {
            if (!table.require(name).isKey())
                cells.addAll(ElementCells.of(table.require(name), value, 0, () -> Bytes.EMPTY));
        });
        return new LiveRow(
                Keys.clustering(table.clustering(), valuesOf(table.clustering())), Cells.of(cells));
    }

    private List<Bytes> valuesOf(List<Column> columns) {
        return columns.stream().map(column -> requireNonNull(values.get(column.name()))).toList();
    }
}
