package io.capstan.core.keys;

import io.capstan.core.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Digests for which nobody can find a second input.
public final class Digests {
    /// The length of a digest.
    public static final int BYTES = 32;

    private Digests() {}

    /// The digest of all parts in a row; it does not show where one ends and the next begins.
    public static Bytes sha256(Bytes... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Bytes part : parts) part.addTo(digest);
            return Bytes.wrap(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no SHA-256", e);
        }
    }
}
