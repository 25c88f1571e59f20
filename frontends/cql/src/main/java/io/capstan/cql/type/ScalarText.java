package io.capstan.cql.type;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.UUID;

/// Converts scalars from and to text, for literals, JSON and casts.
public final class ScalarText {
    private ScalarText() {}

    /// A blob is hexadecimal without `0x`. An empty text is the empty value.
    public static Bytes parse(Scalar type, String text) {
        if (text.isEmpty() && type != Scalar.DATE && type != Scalar.TIME) return Bytes.EMPTY;
        check(
                !type.isNumber() || text.length() <= 2 * Validation.MAX_NUMBER_BYTES,
                "A number has {} digits; the limit is {}",
                text.length(),
                2 * Validation.MAX_NUMBER_BYTES);
        try {
            return switch (type) {
                case TEXT -> Bytes.utf8(text);
                case ASCII -> {
                    check(
                            text.chars().allMatch(each -> each < 128),
                            "Invalid ASCII character in string literal: {}",
                            text);
                    yield Bytes.utf8(text);
                }
                case BLOB -> Bytes.wrap(HexFormat.of().parseHex(text));
                case BOOLEAN -> {
                    check(
                            text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"),
                            "Unable to make boolean from '{}'",
                            text);
                    yield Numbers.ofBoolean(text.equalsIgnoreCase("true"));
                }
                case TINYINT -> Numbers.ofWidth(Byte.parseByte(text), 1);
                case SMALLINT -> Numbers.ofWidth(Short.parseShort(text), 2);
                case INT -> Numbers.ofInt(Integer.parseInt(text));
                case BIGINT, COUNTER -> Bytes.ofLong(Long.parseLong(text));
                case VARINT -> Numbers.of(type, new BigInteger(text));
                case DECIMAL -> Numbers.ofDecimal(new BigDecimal(text));
                case FLOAT -> Numbers.of(type, Float.parseFloat(text));
                case DOUBLE -> Numbers.of(type, Double.parseDouble(text));
                case UUID, TIMEUUID -> parseUuid(type, text);
                case TIMESTAMP -> Bytes.ofLong(Temporals.parseTimestamp(text));
                case DATE -> Temporals.parseDate(text);
                case TIME -> Bytes.ofLong(Temporals.parseTime(text));
                case DURATION -> CqlDuration.parse(text).toBytes();
                case INET -> {
                    Bytes address = Addresses.parse(text);
                    if (address == null)
                        throw invalid("Unable to make inet address from '{}'", text);
                    yield address;
                }
            };
        } catch (IllegalArgumentException _) {
            if (type == Scalar.BLOB) throw invalid("cannot parse '{}' as hex bytes", text);
            throw invalid("Unable to make {} from '{}'", nameInErrors(type), text);
        }
    }

    private static Bytes parseUuid(Scalar type, String text) {
        if (text.length() != 36) throw new IllegalArgumentException(text);
        Bytes uuid = Uuids.of(UUID.fromString(text));
        check(
                type == Scalar.UUID || Uuids.version(uuid) == 1,
                "TimeUUID supports only version 1 UUIDs");
        return uuid;
    }

    private static String nameInErrors(Scalar type) {
        if (type == Scalar.TINYINT) return "byte";
        if (type == Scalar.SMALLINT) return "short";
        if (type == Scalar.BIGINT || type == Scalar.COUNTER) return "long";
        if (type == Scalar.VARINT) return "varint";
        if (type == Scalar.UUID || type == Scalar.TIMEUUID) return "UUID";
        return type == Scalar.DECIMAL ? "BigDecimal" : type.toString();
    }

    public static String print(Scalar type, Bytes value) {
        if (value.isEmpty() && type != Scalar.BLOB) return "";
        return switch (type) {
            case TEXT, ASCII -> value.utf8();
            case BLOB -> "0x" + value.hex();
            case BOOLEAN -> Boolean.toString(value.at(0) != 0);
            case TINYINT, SMALLINT, INT, BIGINT, COUNTER, VARINT, DECIMAL, FLOAT, DOUBLE ->
                    Numbers.read(type, value).toString();
            case UUID, TIMEUUID -> Uuids.text(value);
            case TIMESTAMP -> Temporals.timestampText(value.longAt(0));
            case DATE -> LocalDate.ofEpochDay(Temporals.epochDay(value)).toString();
            case TIME -> Temporals.timeText(value.longAt(0));
            case DURATION -> CqlDuration.read(value).toString();
            case INET -> Addresses.text(value);
        };
    }
}
