package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The stored form of an available table.
class RowCellsTest {
    private static final Path GOLDEN =
            Path.of("../../sql/engine/src/test/resources/io/capstan/sql/table/cells-14.txt");

    private static IndexDefinition index(
            int oid, IndexDefinition.Kind kind, int storageId, int column) {
        return new IndexDefinition(
                oid,
                "i" + oid,
                kind,
                0,
                storageId,
                List.of(IndexDefinition.Part.ascending(column)),
                null,
                true);
    }

    @Test
    void itsDefinitionRowsAndEntriesAreTheGoldenBytes() throws IOException {
        TableDefinition table =
                TableDefinition.empty(
                                1,
                                2,
                                "t",
                                new TableStorage(
                                        Keyspace.ofCells("sql.d.table_1", false),
                                        7,
                                        List.of("counters=n", "sets=s")))
                        .withColumns(
                                List.of(
                                        TableColumn.of(1, "id", SqlType.INT4),
                                        TableColumn.of(2, "a", SqlType.TEXT),
                                        TableColumn.of(3, "n", SqlType.INT8),
                                        TableColumn.of(4, "s", SqlType.INT4.array())))
                        .with(index(3, IndexDefinition.Kind.PRIMARY_KEY, 0, 1))
                        .with(
                                index(4, IndexDefinition.Kind.PLAIN, 8, 2)
                                        .with(IndexDefinition.State.FILLING));
        var format = new ColumnRowFormat(table);
        Bytes row = format.value(new Object[] {1L, "x", 5L, ArrayValue.of(List.of(2L, 3L))});
        List<Mutation.Put> stored =
                new RowCells(table).replacing(format.key(new Object[] {1L}), row, 9);

        List<String> lines =
                new ArrayList<>(
                        List.of(
                                CatalogCodec.encode(table).hex(),
                                CellLayout.batchLog(Bytes.EMPTY).hex(),
                                CellLayout.oldestVersion(Bytes.EMPTY).hex()));
        stored.forEach(put -> lines.add(put.key().hex() + " " + put.value().hex()));
        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(GOLDEN));
        assertThat(new RowCells(table).row(Cells.decode(stored.getFirst().value()))).isEqualTo(row);
    }
}
