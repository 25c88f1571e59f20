package io.capstan.cql.binary;

import io.capstan.core.Bytes;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads what [BodyWriter] writes. Input that ends too early is an error of the reader's kind.
public final class BodyReader {
    private final Bytes bytes;
    private final ErrorKind kind;
    private final String subject;
    private int at;

    /// `subject` names the input in errors.
    public BodyReader(Bytes bytes, ErrorKind kind, String subject) {
        this.bytes = bytes;
        this.kind = kind;
        this.subject = subject;
    }

    public int remaining() {
        return bytes.length() - at;
    }

    public int int8() {
        return bytes.at(skip(1)) & 0xFF;
    }

    public int int16() {
        return int8() << 8 | int8();
    }

    public int int32() {
        return bytes.intAt(skip(4));
    }

    public long int64() {
        return bytes.longAt(skip(8));
    }

    public Bytes raw(int length) {
        int from = skip(length);
        return bytes.slice(from, at);
    }

    public @Nullable Bytes value() {
        int length = int32();
        return length < 0 ? null : raw(length);
    }

    public Bytes shortBytes() {
        return raw(int16());
    }

    public String string() {
        return shortBytes().utf8();
    }

    public String longString() {
        return raw(int32()).utf8();
    }

    public List<String> strings() {
        var texts = new ArrayList<String>();
        for (int left = int16(); left > 0; left--) texts.add(string());
        return texts;
    }

    public long unsignedVint() {
        int first = int8();
        int extra = Integer.numberOfLeadingZeros(~first & 0xFF) - 24;
        long value = first & (0xFF >> extra);
        for (int i = 0; i < extra; i++) value = value << 8 | int8();
        return value;
    }

    public long vint() {
        long value = unsignedVint();
        return (value >>> 1) ^ -(value & 1);
    }

    private int skip(int length) {
        if (length < 0 || length > remaining())
            throw new CqlException(kind, "Not enough bytes to read a " + subject);
        at += length;
        return at - length;
    }
}
