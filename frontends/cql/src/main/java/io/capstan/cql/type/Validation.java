package io.capstan.cql.type;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.core.Bytes;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Checks the values that clients bind. Most types allow an empty value, as in Cassandra.
public final class Validation {
    /// Longer values of `varint` and `decimal` are refused: printing them takes quadratic time.
    static final int MAX_NUMBER_BYTES = 8192;

    private Validation() {}

    /// Returns the value with its sets and maps in order.
    public static Bytes validate(CqlType type, Bytes value) {
        if (type instanceof Scalar scalar) {
            validateScalar(scalar, value);
            return value;
        }
        if (value.isEmpty() && !type.isCollection() && !(type instanceof CqlType.VectorType))
            return value;
        check(!value.isEmpty(), "Not enough bytes to read a {}", Elements.kind(type));
        List<@Nullable Bytes> elements = Elements.split(type, value);
        for (int i = 0; i < elements.size(); i++) {
            Bytes element = elements.get(i);
            if (element != null) elements.set(i, validate(type.partAt(i), element));
            else check(!type.isCollection(), "null is not supported inside collections");
        }
        return Elements.joinSorted(type, elements);
    }

    private static void validateScalar(Scalar type, Bytes value) {
        int length = value.length();
        boolean fits = length == 0 || length == type.width();
        String problem =
                switch (type) {
                    case BLOB -> null;
                    case ASCII -> asciiProblem(value);
                    case TEXT -> isUtf8(value) ? null : "String didn't validate.";
                    case BIGINT, COUNTER -> fits ? null : "Expected 8 or 0 byte long ({})";
                    case BOOLEAN -> fits ? null : "Expected 1 or 0 byte value ({})";
                    case INT -> fits ? null : "Expected 4 or 0 byte int ({})";
                    case FLOAT -> fits ? null : "Expected 4 or 0 byte value for a float ({})";
                    case DOUBLE -> fits ? null : "Expected 8 or 0 byte value for a double ({})";
                    case TIMESTAMP -> fits ? null : "Expected 8 or 0 byte long for date ({})";
                    case UUID -> fits ? null : "UUID should be 16 or 0 bytes ({})";
                    case TIMEUUID ->
                            !fits
                                    ? "UUID should be 16 or 0 bytes ({})"
                                    : length == 0 || Uuids.version(value) == 1
                                            ? null
                                            : "Invalid version for TimeUUID type.";
                    case SMALLINT -> length == 2 ? null : "Expected 2 bytes for a smallint ({})";
                    case TINYINT -> length == 1 ? null : "Expected 1 byte for a tinyint ({})";
                    case DATE -> length == 4 ? null : "Expected 4 byte long for date ({})";
                    case TIME -> length == 8 ? null : "Expected 8 byte long for time ({})";
                    case INET ->
                            length == 0 || length == 4 || length == 16
                                    ? null
                                    : "Expected 4 or 16 byte inetaddress; got " + value.hex();
                    case DECIMAL ->
                            length > 0 && length < 5
                                    ? "Expected 0 or at least 4 bytes ({})"
                                    : sizeProblem(length);
                    case VARINT -> sizeProblem(length);
                    case DURATION ->
                            length < 3
                                    ? "Expected at least 3 bytes for a duration ({})"
                                    : CqlDuration.read(value).problem();
                };
        if (problem != null) throw invalid(problem, length);
    }

    private static @Nullable String sizeProblem(int length) {
        return length <= MAX_NUMBER_BYTES
                ? null
                : "A number has {} bytes; the limit is " + MAX_NUMBER_BYTES;
    }

    private static @Nullable String asciiProblem(Bytes value) {
        for (int i = 0; i < value.length(); i++)
            if (value.at(i) < 0) return "Invalid byte for ascii: " + value.at(i);
        return null;
    }

    private static boolean isUtf8(Bytes value) {
        if (asciiProblem(value) == null) return true;
        try {
            UTF_8.newDecoder().decode(value.asBuffer());
            return true;
        } catch (CharacterCodingException _) {
            return false;
        }
    }
}
