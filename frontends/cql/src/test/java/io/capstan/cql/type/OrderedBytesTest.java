package io.capstan.cql.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrderedBytesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    INT       | -2147483648 -1 0 1 256 2147483647
                    TINYINT   | -128 -1 0 127
                    VARINT    | -100000000000000000000 -129 -128 -1 0 127 128 100000000000000000000
                    DECIMAL   | -1E+40 -100 -1.55 -1.5 -0.001 0 0.001 1.5 1.55 15 100 1E+40
                    DOUBLE    | -Infinity -2.5 -0.0 0.0 1.0E-5 2.5 Infinity NaN
                    FLOAT     | -Infinity -2.5 -0.0 0.0 2.5 NaN
                    BLOB      | 00 0000 0001 00ff 01 ff ff00
                    TEXT      | A a ab b é 水
                    DATE      | 1969-12-31 1970-01-01 2024-02-29
                    TIMESTAMP | -1 0 1
                    TIMEUUID  | ffffffff-29ba-11e5-b345-feff819cdc9f 50554d6e-29bb-11e5-b345-feff819cdc9f 50554d6e-29bb-11e5-b345-0eff819cdc9f
                    UUID      | 50554d6e-29bb-11e5-b345-0eff819cdc9f 50554d6e-29bb-11e5-b345-feff819cdc9f 047ac10b-58cc-4372-a567-0e02b2c3d479
                    """)
    void keysSortAsTheirValuesInBothDirectionsAndDecodeToThem(Scalar type, String ascending) {
        List<Bytes> values =
                Stream.of(ascending.split(" ")).map(text -> ScalarText.parse(type, text)).toList();
        for (boolean descending : new boolean[] {false, true}) {
            List<Bytes> keys = values.stream().map(value -> key(type, value, descending)).toList();
            assertThat(descending ? keys.reversed() : keys).isSorted().doesNotHaveDuplicates();
            assertThat(keys.stream().map(key -> new OrderedBytes(key).read(type, descending)))
                    .isEqualTo(values);
            for (Bytes key : keys)
                assertThat(keys).filteredOn(other -> other.startsWith(key)).hasSize(1);
        }
    }

    @Test
    void equalDecimalsAreOneKey() {
        assertThat(
                        OrderedBytes.compare(
                                Scalar.DECIMAL,
                                ScalarText.parse(Scalar.DECIMAL, "1.50"),
                                ScalarText.parse(Scalar.DECIMAL, "15e-1")))
                .isZero();
    }

    @Test
    void aKeyStaysTheSameWhenItsTypeGainsAField() {
        var before = new CqlType.TupleType(List.of(Scalar.INT));
        var after = new CqlType.TupleType(List.of(Scalar.INT, Scalar.TEXT));
        assertThat(
                        OrderedBytes.of(
                                after, Elements.join(after, Arrays.asList(Numbers.ofInt(1), null))))
                .isEqualTo(
                        OrderedBytes.of(before, Elements.join(before, List.of(Numbers.ofInt(1)))));
    }

    @Test
    void theStoredFormNeverChanges() {
        var tuple =
                new CqlType.TupleType(
                        List.of(
                                Scalar.TEXT,
                                Scalar.TEXT,
                                Scalar.INT,
                                Scalar.DECIMAL,
                                Scalar.VARINT,
                                Scalar.DOUBLE,
                                Scalar.TIMEUUID));
        Bytes value =
                Elements.join(
                        tuple,
                        Arrays.asList(
                                Bytes.utf8("a\0"),
                                null,
                                Bytes.EMPTY,
                                ScalarText.parse(Scalar.DECIMAL, "-1.5"),
                                ScalarText.parse(Scalar.VARINT, "128"),
                                ScalarText.parse(Scalar.DOUBLE, "1"),
                                ScalarText.parse(
                                        Scalar.TIMEUUID, "50554d6e-29bb-11e5-b345-feff819cdc9f")));
        assertThat(OrderedBytes.of(tuple, value).hex())
                .isEqualTo(
                        "03"
                                + "036100ff0000"
                                + "01"
                                + "02"
                                + "03007ffffffffffffffececaff"
                                + "0380020080"
                                + "03bff0000000000000"
                                + "030101e529bb50554d6e33c57e7f011c5c1f"
                                + "00");
    }

    private static Bytes key(Scalar type, Bytes value, boolean descending) {
        var out = new BodyWriter();
        OrderedBytes.write(out, type, value, descending);
        return out.toBytes();
    }
}
