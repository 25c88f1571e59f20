package io.capstan.transfer.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.transfer.TestOptions;
import io.capstan.transfer.row.KeyValue;
import io.capstan.transfer.write.RowWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tables with named columns, into values and back.
class ColumnRowsTest {
    private static final String PARTS =
            """
            sku,name,price
            a1,"5"" pipe",3.50
            a2,,0007
            """;

    private static Map<String, String> read(String text, String... options) throws IOException {
        RowReader reader =
                new RowReader(
                        new ByteArrayInputStream(text.getBytes(UTF_8)),
                        "x.csv",
                        TestOptions.reading(options),
                        true);
        Map<String, String> rows = new LinkedHashMap<>();
        for (Optional<KeyValue> row = reader.next(); row.isPresent(); row = reader.next())
            rows.put(row.get().key().utf8(), row.get().value().utf8());
        return rows;
    }

    private static void refused(String text, String... words) {
        assertThatThrownBy(() -> read(text, "--key", "sku")).hasMessageContainingAll(words);
    }

    private static String written(Map<String, String> rows, String... options) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        RowWriter writer = RowWriter.begin(out, TestOptions.writingCsv(options));
        for (Map.Entry<String, String> row : rows.entrySet())
            writer.write(Bytes.utf8(row.getKey()), Bytes.utf8(row.getValue()));
        return out.toString(UTF_8);
    }

    @Test
    void theOtherColumnsBecomeAnObjectOfTexts() throws IOException {
        assertThat(read(PARTS, "--key", "sku"))
                .containsExactly(
                        Map.entry("a1", "{\"name\":\"5\\\" pipe\",\"price\":\"3.50\"}"),
                        Map.entry("a2", "{\"name\":\"\",\"price\":\"0007\"}"));
        assertThat(read(PARTS, "--key", "sku", "--value", "price")).containsEntry("a2", "0007");
    }

    @Test
    void anExportTurnsThemBackIntoColumns() throws IOException {
        assertThat(written(read(PARTS, "--key", "sku"), "--key", "sku")).isEqualTo(PARTS);
        String semicolons =
                written(read(PARTS, "--key", "sku"), "--key", "sku", "--separator", ";");
        assertThat(semicolons).startsWith("sku;name;price\n");
        assertThat(read(semicolons, "--key", "sku")).isEqualTo(read(PARTS, "--key", "sku"));
        assertThat(written(Map.of("a", "1"), "--key", "k", "--value", "v", "--byte-order-mark"))
                .isEqualTo("\ufeffk,v\na,1\n");
    }

    @Test
    void aValueThatFitsNoColumnsIsNamed() {
        assertThatThrownBy(() -> written(Map.of("a", "text"), "--key", "k"))
                .hasMessageContainingAll("{\"key\":\"a\"}", "--value");
        assertThatThrownBy(
                        () -> written(new LinkedHashMap<>(Map.of("a", "{\"k\":1}")), "--key", "k"))
                .hasMessageContainingAll("'k'", "--key");
    }

    @Test
    void titlesEmptyRowsAndUnnamedColumnsAroundATableAreNoRows() throws IOException {
        String sheet = "Price list,,,,\n,,,,\nsku,name,price,,\na1,pipe,3,,\n,,,,\na2,nut,1,,\n";
        assertThat(read(sheet, "--key", "sku")).containsOnlyKeys("a1", "a2");
        assertThat(read("Preisliste\n\nsku ; name\na1;3,5\n", "--key", "sku"))
                .containsExactly(Map.entry("a1", "{\"name\":\"3,5\"}"));
    }

    @Test
    void whatMayBeNoRowNamesTheOptionThatSettlesIt() throws IOException {
        refused("sku,name\na1,pipe\n\nSource: us,\n", "line 4", "--lines 1-3");
        refused("sku,name,price\na1,pipe\n", "line 2", "--short-rows");
        refused("x,y\n1,2\nsku,name\na1,pipe\n", "line 3", "--lines 3-");
        refused("sku,name\na1,5,5\n", "line 2", "in quotes");
        refused("SKU,name\na1,5\n", "'SKU', 'name'", "--key");
        refused("sku,name,name\n", "'name'");
        assertThat(read("sku,name,price\na1,pipe\n", "--key", "sku", "--short-rows"))
                .containsEntry("a1", "{\"name\":\"pipe\",\"price\":\"\"}");
        assertThat(read("sku,name\na1,pipe\n\na2,\n", "--key", "sku", "--lines", "1-")).hasSize(2);
    }

    @Test
    void aKeyThatComesTwiceIsRefused() {
        refused("sku,name\na1,x\na2,y\na1,z\n", "line 4", "{\"key\":\"a1\"}", "--key");
    }

    @Test
    void objectsOfJsonHaveColumnsToo() throws IOException {
        RowReader reader =
                new RowReader(
                        new ByteArrayInputStream(
                                "{\"sku\":\"a1\",\"price\":3.50,\"tags\":[\"x\",null]}"
                                        .getBytes(UTF_8)),
                        "x.jsonl",
                        TestOptions.reading("--key", "sku"),
                        true);
        assertThat(reader.next().orElseThrow().value().utf8())
                .isEqualTo("{\"price\":3.50,\"tags\":[\"x\",null]}");
    }

    @Test
    void theBytesOfAStoredObjectAreFixed() throws IOException {
        assertThat(
                        read(
                                "sku,a/b,c\nk,\"é😀\r\n\t\u001f\",\\N\n",
                                "--key",
                                "sku",
                                "--backslash-escapes"))
                .containsEntry("k", "{\"a/b\":\"é😀\\u000d\\n\\t\\u001f\",\"c\":null}");
    }
}
