package io.capstan.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The keys and stored values of the types that have a [TypeHandler].
final class StoredHandlersTest {
    /// Existing databases hold these bytes. If this test fails, change the code and not the test.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    timetz         | 00:00:01+01   | 01 7b 297b9e40 7d f1f0 | 00000000000f4240 fffff1f0
                    varbit         | 101           | 01 a000 8103 | 00000003 a0
                    inet           | 10.0.0.1/8    | 01 20 0a000000 08 0a000001 | 02 08 00 04 0a000001
                    cidr           | ::/0          | 01 80 00000000000000000000000000000000 00 00000000000000000000000000000000 \
                        | 03 00 01 10 00000000000000000000000000000000
                    macaddr        | 0102.0304.0506 | 01 010203040506 | 010203040506
                    macaddr8       | 0102030405060708 | 01 0102030405060708 | 0102030405060708
                    money          | 1.28          | 01 81 80 | 0000000000000080
                    int4range      | empty         | 01 00 | 17 00 00
                    int4range      | [1,)          | 01 02 018101 02 03 00 | 17 00 01 0201 01 00 00
                    datemultirange | {(,2000-01-03)} | 01 01 02 018102 01 00 | ba08 00 01 00 00 0202 00
                    xml            | <a/>          | | 3c612f3e
                    pg_lsn         | 1/A           | 01 000000010000000a | 000000010000000a
                    hstore         | b=>NULL,a=>c  | 01 61636200 00000002 00000002 00000002 00000002 00000001 \
                    | 00000002 00000001 61 00000001 63 00000001 62 ffffffff
                    ltree          | a.bc          | 01 6100 626300 00 | 612e6263
                    lquery         | a.*           | | 612e2a
                    ltxtquery      | a&b           | | 6120262062
                    vector         | [1,-2,-0]     | 01 bf800000 3fffffff 80000000 0000 | 0003 0000 3f800000 c0000000 80000000
                    halfvec        | [1,-2]        | 01 bf800000 3fffffff 0000 | 0002 0000 3c00 c000
                    sparsevec      | {1:1,3:-2}/4  | 01 02 ffffffff bf800000 01 00000002 3fffffff 01 00000004 0000 \
                    | 00000004 00000002 00000000 00000000 00000002 3f800000 c0000000
                    jsonpath       | $.a           | | 01 242e226122
                    point          | (1,-2)        | | 3ff0000000000000 c000000000000000
                    line           | {1,2,0}       | | 3ff0000000000000 4000000000000000 0000000000000000
                    circle         | <(1,2),0>     | | 3ff0000000000000 4000000000000000 0000000000000000
                    lseg           | 0,0,1,2       | | 0000000000000000 0000000000000000 3ff0000000000000 4000000000000000
                    box            | 0,0,1,2       | | 3ff0000000000000 4000000000000000 0000000000000000 0000000000000000
                    path           | [(1,2)]       | | 00 00000001 3ff0000000000000 4000000000000000
                    polygon        | ((1,2))       | | 01 00000001 3ff0000000000000 4000000000000000
                    """)
    void storedBytesNeverChange(String typeName, String text, String key, String stored) {
        SqlType type = TypeNames.ofExtension(typeName).orElseGet(() -> TypeNames.parse(typeName));
        Object value = Samples.parse(type, text);
        String actualKey = type.isComparable() ? KeyEncoding.encode(type, value).hex() : "";
        assertThat(actualKey + " " + TypeHandlers.store(type, value).hex())
                .as(typeName)
                .isEqualTo(
                        (key == null ? "" : key.replace(" ", "")) + " " + stored.replace(" ", ""));
        assertThat(TypeHandlers.load(type, ByteaText.parseHex(stored))).isEqualTo(value);
    }
}
