package io.capstan.core.secret;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// A secret as it is stored: encrypted with the key `keyId`, or in clear text if that is empty.
///
/// @param wasClear it was stored in clear text before it was sealed, so old files may still show it
public record StoredSecret(String keyId, Bytes content, boolean wasClear) {
    private static final int FORMAT = 1;
    private static final int FORMAT_IF_IT_WAS_CLEAR = 2;

    public StoredSecret(String keyId, Bytes content) {
        this(keyId, content, false);
    }

    public static StoredSecret clear(Bytes secret) {
        return new StoredSecret("", secret);
    }

    public boolean isSealed() {
        return !keyId.isEmpty();
    }

    public Bytes encode() {
        return new WireWriter()
                .u8(wasClear ? FORMAT_IF_IT_WAS_CLEAR : FORMAT)
                .text(keyId)
                .bytes(content)
                .take();
    }

    public static StoredSecret decode(Bytes bytes) {
        var in = new WireReader(bytes);
        int format = in.u8();
        if (format != FORMAT && format != FORMAT_IF_IT_WAS_CLEAR)
            throw new MalformedDataException("a secret has the unknown format " + format);
        var secret = new StoredSecret(in.text(), in.bytes(), format == FORMAT_IF_IT_WAS_CLEAR);
        in.requireEnd();
        return secret;
    }

    /// The content stays out of logs.
    @Override
    public String toString() {
        return isSealed() ? "a secret under key " + keyId : "a secret in clear text";
    }
}
