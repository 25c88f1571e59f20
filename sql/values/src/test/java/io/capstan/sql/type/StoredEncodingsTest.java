package io.capstan.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The encodings of keys and of the values in rows.
final class StoredEncodingsTest {
    /// Existing databases hold these bytes. If this test fails, change the code and not the test.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    bool        | t                   | 01 01                  | 02 01
                    bool        | f                   | 01 00                  | 01
                    int2        | 0                   | 01 80                  | 01
                    int4        | 128                 | 01 81 80               | 03 0080
                    int8        | -257                | 01 7d feff             | 03 feff
                    oid         | 4294967295          | 01 84 ffffffff         | 06 00ffffffff
                    numeric     | 12.50               | 01 04 8102 0d33 00     | 04 03 04e2
                    numeric     | -0.01               | 01 02 80 f4 ff         | 03 03 ff
                    numeric     | 0                   | 01 03                  | 03 01 00
                    numeric     | -Infinity           | 01 01                  | 0a 00 fff0000000000000
                    numeric     | Infinity            | 01 05                  | 0a 00 7ff0000000000000
                    numeric     | NaN                 | 01 06                  | 0a 00 7ff8000000000000
                    float4      | 1.5                 | 01 bff8000000000000    | 05 3fc00000
                    float8      | -1.5                | 01 4007ffffffffffff    | 09 bff8000000000000
                    text        | aé                  | 01 61c3a9 00           | 04 61c3a9
                    varchar(3)  | a                   | 01 61 00               | 02 61
                    char(3)     | a                   | 01 61 00               | 04 612020
                    bytea       | \\x000102           | 01 0101 0102 02 00     | 04 000102
                    date        | 2000-01-03          | 01 81 02               | 02 02
                    date        | infinity            | 01 88 7fffffffffffffff | 09 7fffffffffffffff
                    time        | 00:00:01            | 01 83 0f4240           | 04 0f4240
                    timestamp   | 1999-12-31 23:59:59 | 01 7c f0bdc0           | 04 f0bdc0
                    timestamptz | 2000-01-01 02:00+02 | 01 80                  | 01
                    interval    | 1 mon 2 days 3 us   | 01 8120 8103 | 11 00000001 00000002 0000000000000003
                    jsonb       | []                  | 01 00                  | 04 01 5b5d
                    jsonb       | {"a":0}             | 01 06 8101 6100 0303   | 0a 01 7b2261223a20307d
                    int4[]      | {7,NULL}  | 01 018107 02 00 8101 8102 8101   | 07 01 0102 0207 00
                    jsonb       | [null,"",true]      | 01 05 8103 01 0200 0401 \
                                | 12 01 5b6e756c6c2c2022222c20747275655d
                    jsonb       | {"aa":0,"b":0}      | 01 06 8102 6200 0303 616100 0303 \
                                | 13 01 7b2262223a20302c20226161223a20307d
                    uuid        | 00112233-4455-6677-8899-aabbccddeeff \
                                | 01 00112233445566778899aabbccddeeff | 11 00112233445566778899aabbccddeeff
                    """)
    void storedBytesNeverChange(String typeName, String text, String key, String stored) {
        SqlType type = TypeNames.parse(typeName);
        Object value = Samples.parse(type, text);

        assertThat(KeyEncoding.encode(type, value).hex()).isEqualTo(key.replace(" ", ""));
        assertThat(stored(type, value).hex()).isEqualTo(stored.replace(" ", ""));
        assertThat(ValueEncoding.read(new WireReader(ByteaText.parseHex(stored)), type))
                .isEqualTo(value);
    }

    @Test
    void theBytesOfNullAndOfDescendingKeysNeverChange() {
        var out = new WireWriter();
        KeyEncoding.write(out, SqlType.INT4, null, true, true);
        KeyEncoding.write(out, SqlType.INT4, 5L, true, true);
        KeyEncoding.write(out, SqlType.INT4, null, true, false);

        assertThat(out.take().hex()).isEqualTo("00" + "017efa" + "02");
        assertThat(stored(SqlType.TEXT, null).hex()).isEqualTo("00");
    }

    @ParameterizedTest
    @MethodSource("io.capstan.sql.type.Samples#all")
    void keysSortLikeTheirValuesAndNoneIsAPrefixOfAnother(Samples samples) {
        SqlType type = samples.type();
        for (int i = 1; i < samples.ascending().size(); i++) {
            Object lower = samples.ascending().get(i - 1);
            Object higher = samples.ascending().get(i);

            assertThat(Values.compare(type, lower, higher))
                    .as("%s < %s", lower, higher)
                    .isNegative();
            assertThat(key(type, lower, false)).isLessThan(key(type, higher, false));
            assertThat(key(type, lower, true)).isGreaterThan(key(type, higher, true));
            assertThat(key(type, higher, false).startsWith(key(type, lower, false))).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "numeric, 10, 10.00",
        "float8, 0, -0",
        "bpchar, a, 'a '",
        "interval, 1 mon, 720 hours",
        "jsonb, [1], [1.0]",
        "numeric[], {1}, {1.0}"
    })
    void equalValuesHaveOneKeyAndOneHashKey(String typeName, String first, String second) {
        SqlType type = TypeNames.parse(typeName);
        Object a = Samples.parse(type, first);
        Object b = Samples.parse(type, second);

        assertThat(Values.compare(type, a, b)).isZero();
        assertThat(KeyEncoding.encode(type, a)).isEqualTo(KeyEncoding.encode(type, b));
        assertThat(Values.hashKey(type, a)).isEqualTo(Values.hashKey(type, b));
    }

    @ParameterizedTest
    @MethodSource("io.capstan.sql.type.Samples#all")
    void aStoredValueCanBeReadOrSkipped(Samples samples) {
        for (Object value : samples.ascending()) {
            Bytes stored = stored(samples.type(), value);
            var in = new WireReader(stored.concat(stored));

            ValueEncoding.skip(in);

            assertThat(ValueEncoding.read(in, samples.type())).isEqualTo(value);
            assertThat(in.remaining()).isZero();
        }
    }

    private static Bytes key(SqlType type, Object value, boolean descending) {
        var out = new WireWriter();
        KeyEncoding.write(out, type, value, descending, false);
        return out.take();
    }

    private static Bytes stored(SqlType type, @Nullable Object value) {
        var out = new WireWriter();
        ValueEncoding.write(out, type, value);
        return out.take();
    }
}
