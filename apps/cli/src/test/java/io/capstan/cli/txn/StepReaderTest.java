package io.capstan.cli.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.transfer.read.MalformedRow;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The syntax of steps, without a cluster.
class StepReaderTest {
    private static List<Step> read(byte[] input) throws IOException {
        return new StepReader(new ByteArrayInputStream(input), Optional.empty(), "t", false)
                .readAll();
    }

    private static List<Step> read(String input) throws IOException {
        return read(input.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pot a 1 | there is no step", "put a | write `put KEY VALUE`",
                        "put a b c | quotes around", "put a \"b | not closed",
                "put a \"b\"c | follows a closing quote", "put a \"\\xZ1\" | invalid escape",
                        "get \"\" | a key is empty", "add a 1,5 | not a number",
                "require a is 1 | no known comparison", "expect a > b | not a number",
                        "lock a nowait skip locked | invalid options",
                        "lock shared a | keys come first",
                "rollback to s | no savepoint s", "table 1/2 | not a valid table name",
                        "commit now | too many words"
            })
    void aMalformedStepNamesItsLineAndTheProblem(String step, String problem) {
        assertThatThrownBy(() -> read("# note\r\n\r\n" + step + "\ncommit"))
                .hasMessageStartingWith("line 3: ")
                .hasMessageContaining(problem);
    }

    @Test
    void inputThatIsCutOffAnywhereIsRefused() {
        String whole = "add a -10\nput note \"commit\" # commit\nadd b 10\ncommit";
        for (int end = 0; end < whole.length(); end++) {
            String part = whole.substring(0, end);
            assertThatThrownBy(() -> read(part)).isInstanceOf(MalformedRow.class);
        }
    }

    @Test
    void aFileHoldsOneTransaction() {
        assertThatThrownBy(() -> read("put a 1\ncommit\nput b 2\ncommit"))
                .hasMessageContaining("has ended in line 2");
    }

    @Test
    void aRollbackDropsLaterSavepoints() {
        assertThatThrownBy(() -> read("savepoint a\nsavepoint b\nrollback to a\nrollback to b"))
                .hasMessageStartingWith("line 4: ");
    }

    @Test
    void oversizedValuesAndLinesAreRefused() {
        assertThatThrownBy(() -> read("put a " + "x".repeat(2 << 20)))
                .hasMessageContaining("CAP-1402");
        assertThatThrownBy(() -> read("x".repeat(6 << 20)))
                .hasMessageContaining("the line has more than");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarksAndLineEndsMakeNoDifference(String encoding) throws IOException {
        for (String end : List.of("\r\n", "\r"))
            assertThat(
                            read(
                                    ("\uFEFFPUT\tä 'ö ü' " + end + "Commit" + end)
                                            .getBytes(Charset.forName(encoding))))
                    .isEqualTo(read("put ä \"ö ü\"\ncommit"));
    }

    @Test
    void everyPrintedValueReadsBackTheSame() throws IOException {
        List<Bytes> values =
                new ArrayList<>(
                        Stream.of("", "a 😀", "{\"a\":1}", "C:\\new", "a\u2003b")
                                .map(Bytes::utf8)
                                .toList());
        for (int each = 0; each < 256; each++) values.add(Bytes.wrap(new byte[] {(byte) each}));
        for (Bytes value : values)
            assertThat(read("put k " + QuotedWords.format(value) + "\ncommit").getFirst().action())
                    .isEqualTo(new Step.Put(Bytes.utf8("k"), value));
    }
}
