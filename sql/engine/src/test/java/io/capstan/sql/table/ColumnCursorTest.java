package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ColumnCursorTest {
    @Test
    void itFindsNullsLongValuesAndHighNumbers() {
        var out = new WireWriter().u8(ValueEncoding.ROW_FORMAT);
        ValueEncoding.write(out.varint(1), SqlType.INT4, null);
        ValueEncoding.write(out.varint(2), SqlType.TEXT, "x".repeat(20_000));
        ValueEncoding.write(out.varint(1600), SqlType.TEXT, "");
        var cursor = new ColumnCursor(out.take());
        List<String> found = new ArrayList<>();
        while (cursor.next()) found.add(cursor.number() + "=" + cursor.value(SqlType.TEXT));
        assertThat(found).containsExactly("1=null", "2=" + "x".repeat(20_000), "1600=");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0101", "01010307", "0181", "01810000", "01ffffffff0f00"})
    void aDamagedRowIsRefused(String hex) {
        Bytes row = Bytes.wrap(HexFormat.of().parseHex(hex));
        assertThatThrownBy(() -> new ColumnCursor(row).next())
                .isInstanceOf(MalformedDataException.class);
    }
}
