package io.capstan.sql.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.copy.CopyOptions.Option;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The formats of `COPY`. Data arrives one byte at a time, so that every boundary is crossed.
class CopyTest {
    private static final List<ResultColumn> COLUMNS =
            List.of(
                    new ResultColumn("id", SqlType.INT4, 0, 0),
                    new ResultColumn("name", SqlType.TEXT, 0, 0));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "format=text",
                "format=binary",
                "format=csv",
                "format=csv header=on",
                "format=csv quote=' escape=\\ null=x",
                "delimiter=| null="
            })
    void whatIsWrittenIsReadBack(String options) {
        List<String> names = List.of("a\tb\r\nc", "\\N", "\\.", "\"q\",'|\\", "x", "größe 😀", " ");
        Client client = new Client(Bytes.EMPTY);
        CopyWriter writer =
                CopyWriter.open(options(options, false), COLUMNS, client, TypeContext.UTC);
        names.forEach(name -> writer.write(new Object[] {null, name}));
        writer.finish();

        assertThat(read(options, client.written.bytes()))
                .isEqualTo(names.stream().map(name -> "[null, " + name + "]").toList());
    }

    @Test
    void aTableIsCopiedWithoutItsGeneratedColumns() {
        var database = new TestDatabase();
        database.execute("create table t (a int, b int generated always as (a * a) stored, c int)");
        database.execute("insert into t (a, c) values (3, 4)");

        database.execute("copy t to stdout (header)");
        database.client().copyIn.add(Bytes.utf8(database.client().copyOut.toString()));
        database.execute("copy t from stdin (header match)");

        assertThat(database.rows("table t")).containsExactly("3|9|4", "3|9|4");
        assertThat(database.outcome("copy t (a, b) to stdout")).isEqualTo("42P10");
        assertThat(database.outcome("copy (select b from t) to stdout")).isEqualTo("COPY 2");
    }

    @Test
    void textKnowsOctalAndHexadecimalEscapes() {
        assertThat(read("format=text", "1\t\\101\\x42\\xz\\q\r\n2\t\\N"))
                .containsExactly("[1, ABxzq]", "[2, null]");
    }

    @Test
    void dataAfterTheEndMarkerIsDiscarded() {
        assertThat(read("format=text", "1\ta\n\\.\nrest")).containsExactly("[1, a]");
    }

    @Test
    void quotesTellAnEmptyStringFromNullUnlessForced() {
        String data = "1,\n2,\"\"\n";
        assertThat(read("format=csv", data)).containsExactly("[1, null]", "[2, ]");
        assertThat(read("format=csv force_null=name force_not_null=name", data))
                .containsExactly("[1, ]", "[2, null]");
    }

    @Test
    void anInvalidValueIsReportedWithLineAndColumn() {
        var error =
                catchThrowableOfType(
                        SqlException.class,
                        () -> read("format=csv header=on", "id,name\n1,a\nx,b\n"));
        assertThat(error.context()).isEqualTo("COPY t, line 3, column id");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    format=csv                | 1       | missing data for column "name"
                    format=csv                | 1,a,b   | extra data
                    format=csv                | 1,"a    | unterminated
                    format=csv header=match   | id,nom  | mismatch
                    format=binary             | 1,a     | signature
                    format=xml                | 1       | not recognized
                    colour=red                | 1       | not recognized
                    quote=x                   | 1       | only in CSV mode
                    delimiter=ab              | 1       | one-byte
                    format=csv force_quote=id | 1       | only available using COPY TO
                    encoding=latin1           | 1       | not supported
                    """)
    void malformedDataAndOptionsAreRefused(String options, String data, String message) {
        assertThatThrownBy(() -> read(options, data))
                .isInstanceOf(SqlException.class)
                .hasMessageContaining(message);
    }

    private static List<String> read(String options, String data) {
        return read(options, Bytes.utf8(data));
    }

    private static List<String> read(String options, Bytes data) {
        Client client = new Client(data);
        CopyReader reader =
                CopyReader.open(options(options, true), "t", COLUMNS, client, TypeContext.UTC);
        List<String> rows = new ArrayList<>();
        for (var row = reader.next(); row != null; row = reader.next())
            rows.add(Arrays.toString(row));
        assertThat(client.readCopyData()).isNull();
        return rows;
    }

    private static CopyOptions options(String text, boolean isFrom) {
        List<Option> options =
                Stream.of(text.split(" ", -1))
                        .map(option -> option.split("=", 2))
                        .map(pair -> new Option(pair[0], List.of(pair[1]), 0))
                        .toList();
        return CopyOptions.of(options, isFrom, List.of("id", "name"));
    }

    private static final class Client implements SqlClient {
        final WireWriter written = new WireWriter();
        private final Bytes data;
        private int position;

        Client(Bytes data) {
            this.data = data;
        }

        @Override
        public @Nullable Bytes readCopyData() {
            return position == data.length() ? null : data.slice(position, ++position);
        }

        @Override
        public void writeCopyData(Bytes row) {
            written.raw(row);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void notice(Notice notice) {}

        @Override
        public void parameterChanged(String name, String value) {}

        @Override
        public void beginCopyIn(boolean binary, int columnCount) {}

        @Override
        public void beginCopyOut(boolean binary, int columnCount) {}

        @Override
        public void endCopyOut() {}
    }
}
