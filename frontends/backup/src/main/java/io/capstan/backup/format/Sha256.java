package io.capstan.backup.format;

import io.capstan.core.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The checksum of all files.
final class Sha256 {
    static final int BYTES = 32;

    private Sha256() {}

    static Bytes of(Bytes content) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(content.asBuffer());
            return Bytes.wrap(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
