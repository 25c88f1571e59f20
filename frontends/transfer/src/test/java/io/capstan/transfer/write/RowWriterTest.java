package io.capstan.transfer.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.transfer.TestOptions;
import io.capstan.transfer.read.RowReader;
import io.capstan.transfer.row.KeyValue;
import io.capstan.transfer.row.RowFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RowWriterTest {
    private static byte[] written(RowFormat form, List<KeyValue> rows) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        RowWriter writer = new RowWriter(out, form);
        for (KeyValue row : rows) writer.write(row.key(), row.value());
        return out.toByteArray();
    }

    private static List<KeyValue> read(RowFormat form, byte[] text) throws IOException {
        RowReader reader =
                new RowReader(
                        new ByteArrayInputStream(text),
                        "-",
                        TestOptions.reading(
                                "--format",
                                form.name(),
                                "--encoding",
                                form == RowFormat.JSON ? "UTF-8" : "binary"),
                        true);
        List<KeyValue> rows = new ArrayList<>();
        for (Optional<KeyValue> row = reader.next(); row.isPresent(); row = reader.next())
            rows.add(row.get());
        return rows;
    }

    /// Every byte as a key and as a value, alone, first and last.
    private static List<KeyValue> everyByte() {
        List<KeyValue> rows = new ArrayList<>();
        for (int b = 0; b <= 0xff; b++) {
            Bytes one = Bytes.wrap(new byte[] {(byte) b});
            rows.add(new KeyValue(one, one));
            rows.add(new KeyValue(one.concat(Bytes.utf8("k")), Bytes.utf8("v").concat(one)));
            rows.add(new KeyValue(Bytes.utf8("k").concat(one), one.concat(Bytes.utf8("v"))));
        }
        return rows;
    }

    private static boolean holds(RowFormat form, KeyValue row) {
        try {
            return written(form, List.of(row)).length > 0;
        } catch (UnrepresentableRow unfit) {
            return false;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyFormatReadsBackTheSameBytes(RowFormat form) throws IOException {
        List<KeyValue> held = everyByte().stream().filter(row -> holds(form, row)).toList();
        assertThat(held).hasSizeGreaterThan(750);
        assertThat(read(form, written(form, held))).isEqualTo(held);
    }

    @Test
    void onlyTheTabFormatHasUnrepresentableRows() {
        assertThat(everyByte()).allMatch(row -> holds(RowFormat.CSV, row));
        assertThat(everyByte()).allMatch(row -> holds(RowFormat.JSON, row));
        assertThat(everyByte().stream().filter(row -> !holds(RowFormat.TAB, row)))
                .allMatch(row -> row.key().concat(row.value()).utf8().matches("(?s).*[\t\n\r].*"))
                .hasSize(8);
    }

    @Test
    void anUnrepresentableRowIsNamedWithAnAlternative() {
        KeyValue row = new KeyValue(Bytes.utf8("k"), Bytes.utf8("a\nb"));
        assertThatThrownBy(() -> written(RowFormat.TAB, List.of(row)))
                .isInstanceOf(UnrepresentableRow.class)
                .hasMessageContainingAll("{\"key\":\"k\"}", "--format csv");
    }

    @Test
    void longCsvRecordsAreReadInLinearTime() throws IOException {
        byte[] lines = "\n".repeat(1 << 20).getBytes(StandardCharsets.UTF_8);
        KeyValue row = new KeyValue(Bytes.utf8("k"), Bytes.wrap(lines));
        assertThat(read(RowFormat.CSV, written(RowFormat.CSV, List.of(row)))).containsExactly(row);
    }

    @Test
    void theOptionsThatAnImportNeedsAreNamed() throws IOException {
        assertThat(importOptions(RowFormat.TAB, "k", "v\"")).isEmpty();
        assertThat(importOptions(RowFormat.TAB, "k", "\"v\"")).isEqualTo("--quotes off");
        assertThat(importOptions(RowFormat.CSV, "k", "\"v\"")).isEmpty();
        RowWriter writer = new RowWriter(new ByteArrayOutputStream(), RowFormat.CSV);
        writer.write(Bytes.utf8("k"), Bytes.wrap(new byte[] {(byte) 0xff}));
        assertThat(writer.importOptions()).isEqualTo("--encoding binary");
    }

    private static String importOptions(RowFormat form, String key, String value)
            throws IOException {
        RowWriter writer = new RowWriter(new ByteArrayOutputStream(), form);
        writer.write(Bytes.utf8(key), Bytes.utf8(value));
        return writer.importOptions();
    }

    @Test
    void csvThatLooksLikeSomethingElseIsReadBackToTheSame() throws IOException {
        for (String key : List.of("\ufeffid", "a;b", "sep=", "x|y", "{\"a\"", " \"b\"", "a\tb")) {
            KeyValue row = new KeyValue(Bytes.utf8(key), Bytes.utf8("1,5"));
            byte[] text = written(RowFormat.CSV, List.of(row, row));
            RowReader reader =
                    new RowReader(
                            new ByteArrayInputStream(text), "x.csv", TestOptions.reading(), true);
            assertThat(reader.next()).as(key).contains(row);
        }
    }

    @Test
    void jsonHasOneCompactObjectInEachLine() throws IOException {
        String wide = "é" + "😀".repeat(20_000);
        List<KeyValue> rows =
                List.of(
                        new KeyValue(Bytes.utf8("a/\"\\"), Bytes.utf8("\n\t\r\b\f\u001f\u007f")),
                        new KeyValue(Bytes.utf8("wide"), Bytes.utf8(wide)),
                        new KeyValue(Bytes.utf8("k"), Bytes.wrap(new byte[] {(byte) 0xff})));
        assertThat(new String(written(RowFormat.JSON, rows), StandardCharsets.UTF_8))
                .isEqualTo(
                        "{\"key\":\"a/\\\"\\\\\",\"value\":\"\\n\\t\\u000d\\u0008\\u000c\\u001f\u007f\"}\n"
                                + ("{\"key\":\"wide\",\"value\":\"" + wide + "\"}\n")
                                + "{\"key\":\"aw==\",\"value\":\"/w==\",\"encoding\":\"base64\"}\n");
    }

    @ParameterizedTest
    @EnumSource
    void aFullDiskIsAnIoException(RowFormat form) {
        IOException full = new IOException("No space left on device");
        OutputStream disk =
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        throw full;
                    }
                };
        assertThatThrownBy(() -> new RowWriter(disk, form).write(Bytes.utf8("k"), Bytes.EMPTY))
                .isSameAs(full);
    }
}
