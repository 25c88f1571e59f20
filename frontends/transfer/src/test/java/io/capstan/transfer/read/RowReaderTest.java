package io.capstan.transfer.read;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.json.JsonOutput;
import io.capstan.transfer.TestOptions;
import io.capstan.transfer.row.KeyValue;
import io.capstan.transfer.row.RowJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RowReaderTest {
    private static KeyValue row(String key, String value) {
        return new KeyValue(Bytes.utf8(key), Bytes.utf8(value));
    }

    private static List<KeyValue> read(String text, String... options) throws IOException {
        return read(text.getBytes(UTF_8), options);
    }

    private static List<KeyValue> read(byte[] text, String... options) throws IOException {
        return read("-", text, options);
    }

    private static List<KeyValue> read(String name, byte[] text, String... options)
            throws IOException {
        RowReader reader =
                new RowReader(
                        new ByteArrayInputStream(text), name, TestOptions.reading(options), true);
        List<KeyValue> rows = new ArrayList<>();
        for (Optional<KeyValue> row = reader.next(); row.isPresent(); row = reader.next())
            rows.add(row.get());
        return rows;
    }

    private static String object(Bytes key, Bytes value) {
        return JsonOutput.ROWS.text(out -> {
            RowJson.writeFields(out.writeStartObject(), key, value);
            out.writeEndObject();
        });
    }

    private static void refused(String text, String... words) {
        assertThatThrownBy(() -> read(text))
                .as(text)
                .isInstanceOf(MalformedRow.class)
                .hasMessageContainingAll(words);
    }

    @Test
    void theFirstTabSeparatesKeyAndValue() throws IOException {
        assertThat(read("a\t1\r\nbé\tx\ty\n\nc\t"))
                .containsExactly(row("a", "1"), row("bé", "x\ty"), row("c", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"k,\"a\tb\"", "k,a\tb", "\"a\tb\",v", "k,\"a\tb\nc\"", "\"a\tb\nc\",v"})
    void aFirstRowOfTwoFormatsNeedsTheFormat(String text) throws IOException {
        refused(text, "--format csv or --format tab");
        assertThat(read(text, "--format", "CSV")).hasSize(1).asString().doesNotContain("\"");
    }

    @Test
    void aFirstRowOfOneFormatNeedsNoOption() throws IOException {
        assertThat(read("k\ta,b")).containsExactly(row("k", "a,b"));
        assertThat(read("k|1\t\"a,b")).containsExactly(row("k|1", "\"a,b"));
        assertThat(read("a,b,c\tv")).containsExactly(row("a,b,c", "v"));
        assertThat(read("k,\"a\tb\"", "--separator", ",")).containsExactly(row("k", "a\tb"));
    }

    @Test
    void nonUtf8BytesAreUnchanged() throws IOException {
        byte[] line = {(byte) 0xff, '\t', (byte) 0x80, 0, '\n'};
        assertThat(read(line, "--encoding", "binary"))
                .containsExactly(
                        new KeyValue(
                                Bytes.wrap(new byte[] {(byte) 0xff}),
                                Bytes.wrap(new byte[] {(byte) 0x80, 0})));
    }

    @Test
    void csvFieldsMayQuoteCommasAndLineEnds() throws IOException {
        assertThat(read("a,1\r\n\"b,\"\"c\",\"two\r\nlines\"\r\nd,é"))
                .containsExactly(row("a", "1"), row("b,\"c", "two\r\nlines"), row("d", "é"));
    }

    @Test
    void aQuoteWithinAFieldIsAQuote() throws IOException {
        assertThat(read("a1,5\" pipe\na2,6\" pipe\na3,Dwayne \"The Rock\" Johnson\n"))
                .containsExactly(
                        row("a1", "5\" pipe"),
                        row("a2", "6\" pipe"),
                        row("a3", "Dwayne \"The Rock\" Johnson"));
    }

    @Test
    void aBackslashIsABackslash() throws IOException {
        assertThat(read("a\tC:\\temp\\new\n")).containsExactly(row("a", "C:\\temp\\new"));
        assertThat(read("a,C:\\temp\\new\n")).containsExactly(row("a", "C:\\temp\\new"));
    }

    @Test
    void escapesOfDatabasesAreReadWhereTheyAreAskedFor() throws IOException {
        assertThat(
                        read(
                                "a\tC:\\\\x\\ty\\n\nb\tone\\\ntwo\nc\t\\N\n\\.\nnot a row\n",
                                "--backslash-escapes",
                                "--null",
                                "skip"))
                .containsExactly(row("a", "C:\\x\ty\n"), row("b", "one\ntwo"));
        assertThat(read("a,\"say \\\"x\\\"\"\n", "--backslash-escapes"))
                .containsExactly(row("a", "say \"x\""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void aByteOrderMarkTellsTheEncodingAndIsNoPartOfTheFirstKey(String encoding)
            throws IOException {
        for (String text :
                List.of("id1\tMüller\n", "id1,Müller\n", "{\"key\":\"id1\",\"value\":\"Müller\"}"))
            assertThat(read(("\ufeff" + text).getBytes(Charset.forName(encoding))))
                    .containsExactly(row("id1", "Müller"));
    }

    @Test
    void filesThatWereJoinedHaveNoMarkInTheMiddle() throws IOException {
        assertThat(read("\ufeffa,1\n\ufeffb,2\n")).containsExactly(row("a", "1"), row("b", "2"));
    }

    @ParameterizedTest
    @CsvSource({
        "windows-1252, Müller, a\tMüller kauft Brötchen",
        "windows-1251, Привет, a\tПривет мир",
        "windows-1250, łódź, a\tłódź",
        "IBM850, Müller, a\tMüller kauft Brötchen",
        "windows-1253, Αθήνα, a\tΑθήνα",
        "GBK, 北京, a\t北京市"
    })
    void textInACodePageIsRefusedWithItsLikelyName(String encoding, String shown, String line)
            throws IOException {
        byte[] text = ("x\t1\n" + line.strip() + "\n").getBytes(Charset.forName(encoding));
        assertThatThrownBy(() -> read(text))
                .hasMessageStartingWith("line 2: not UTF-8 text")
                .hasMessageContainingAll("--encoding " + encoding, shown, "--encoding binary");
        assertThat(read(text, "--encoding", encoding))
                .contains(row("a", line.strip().substring(2)));
    }

    @Test
    void utf16WithoutAMarkIsRefusedAndNotTakenAsRowsWithZeros() throws IOException {
        for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
            byte[] text = "a\t1\nb\t2\n".getBytes(charset);
            assertThatThrownBy(() -> read(text)).hasMessageContaining("--encoding " + charset);
            assertThat(read(text, "--encoding", charset.name())).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {";", "\t", "|"})
    void theFirstRowsTellTheSeparatorOfCsv(String separator) throws IOException {
        byte[] text = "a;3,5\nb;4,5\nc;\"x;y\"\n".replace(";", separator).getBytes(UTF_8);
        assertThat(read("x.csv", "a;b\nc;d\n".replace(";", separator).getBytes(UTF_8)))
                .containsExactly(row("a", "b"), row("c", "d"));
        assertThat(read("x.csv", text, "--separator", separator))
                .containsExactly(row("a", "3,5"), row("b", "4,5"), row("c", "x" + separator + "y"));
    }

    @Test
    void aCommaThatMayBeADecimalSignIsRefused() throws IOException {
        refused("1;3,5\n2;4,5\n", "line 1", "',' or ';'", "--separator");
        assertThat(read("a,x;y\nb,z;w\n")).containsExactly(row("a", "x;y"), row("b", "z;w"));
        assertThat(read("sep=;\r\n1;3,5\r\n")).containsExactly(row("1", "3,5"));
    }

    @Test
    void emptyRowsOfASpreadsheetAreSkipped() throws IOException {
        assertThat(read(",\na,1\n  \n,,\nb,2,,\n")).containsExactly(row("a", "1"), row("b", "2"));
    }

    @Test
    void quotesAroundTabbedFieldsAreRefusedUntilSomebodySaysWhatTheyMean() throws IOException {
        for (String text :
                List.of("a\t\"x\"\n", "a\t\"x\ty\"\n", "a\t\"x\ny\"\tz\n", "\"a\tb\"\t1\n"))
            refused(text, "--quotes on", "--quotes off");
        assertThat(read("\"a\tb\"\t\"5\"\" pipe\"\n", "--quotes", "on"))
                .containsExactly(row("a\tb", "5\" pipe"));
        assertThat(read("a\t\"x\"\n", "--quotes", "off")).containsExactly(row("a", "\"x\""));
        assertThat(read("a\t5\" pipe\nb\t\"tis\nc\t{\"x\":1}\n")).hasSize(3);
    }

    @Test
    void whatCouldMeanTwoThingsInCsvNamesTheOptionThatSettlesIt() throws IOException {
        refused("a, \"b, c\"\n", "line 1", "--trim", "--quotes off");
        assertThat(read("a, \"b, c\"\n", "--trim")).containsExactly(row("a", "b, c"));
        refused("a,1\n\"The Rock\" Johnson,2\n", "line 2", "--quotes off");
        refused("a,1\nb,\"open\nc,2\n", "line 2", "never closed");
        refused("a\t1\rb\t2\r", "--line-ends cr");
        refused("a,\"1\"\rb,2\r", "--line-ends cr");
        assertThat(read("a\t1\rb\t2\r", "--line-ends", "cr")).hasSize(2);
    }

    @Test
    void aHeaderIsARowUnlessAnOptionSaysOtherwise() throws IOException {
        assertThat(read("id,name\n1,Ann\n")).containsExactly(row("id", "name"), row("1", "Ann"));
        assertThat(read("id,name\n1,Ann\n", "--header")).containsExactly(row("1", "Ann"));
    }

    @Test
    void textAroundATableIsLeftOutByLines() throws IOException {
        refused("Our customers,\n,\na,1\n", "line 1", "--lines 3-", "--lines 1-");
        assertThat(read("a,\nb,1\n\nc,\n")).hasSize(3);
        refused("Our \"customers\n\na,1\n", "line 1", "--lines");
        assertThat(read("Our \"customers\n\na,1\nb,2\nend\n", "--lines", "3-4")).hasSize(2);
    }

    @Test
    void jsonLinesMayBeBase64() throws IOException {
        assertThat(
                        read(
                                """
                                {"key":"k\\n","value":"v"}
                                {"value":"/w==","key":"aw==","encoding":"base64"}
                                """))
                .containsExactly(
                        row("k\n", "v"),
                        new KeyValue(Bytes.utf8("k"), Bytes.wrap(new byte[] {(byte) 0xff})));
    }

    @Test
    void jsonMayBeAnArrayOverManyLines() throws IOException {
        assertThat(
                        read(
                                """
                                [
                                  {"key":"a",
                                   "value":1.50},
                                  {"key":"b","value":true}
                                ]
                                """))
                .containsExactly(row("a", "1.50"), row("b", "true"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a\t1\nno tab",
                "a,1\nb,2,3",
                "a,1\n\"open",
                "a,1\n,no key",
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":",
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"a\"}",
                "{\"key\":\"a\",\"value\":\"1\"}\n[1]",
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"a\",\"value\":{}}",
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"a\",\"value\":null}",
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":null,\"value\":\"1\"}",
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"a\",\"key\":\"b\",\"value\":\"1\"}",
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"a\",\"value\":\"\\ud83d\"}",
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"a\",\"value\":\"1\",\"other\":1}",
                "{\"key\":\"a\",\"value\":\"1\"}\n"
                        + "{\"key\":\"a\",\"value\":\"?\",\"encoding\":\"base64\"}"
            })
    void aMalformedLineIsReportedByNumber(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(MalformedRow.class)
                .hasMessageStartingWith("line 2: ")
                .hasMessageNotContainingAny("Exception", "Jackson", "Source", "JsonFactory");
    }

    @Test
    void aRowThatNoTableTakesIsFoundBeforeItIsSent() {
        refused("k\t" + "x".repeat(RequestLimits.MAX_VALUE_BYTES + 1), "line 1", "value");
        refused("k".repeat(RequestLimits.MAX_KEY_BYTES + 1) + "\t1", "line 1", "key");
    }

    @Test
    void printedRowsAreReadBack() throws IOException {
        Bytes key = Bytes.utf8("a\"\\\u0001\té");
        Bytes binary = Bytes.wrap(new byte[] {(byte) 0xc3, 0x28});
        assertThat(read(object(key, key) + "\n" + object(key, binary)))
                .containsExactly(new KeyValue(key, key), new KeyValue(key, binary));
    }
}
