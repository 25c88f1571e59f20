package io.capstan.core.keys;

import io.capstan.core.Bytes;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The keys that two parties share, as one of them holds them. Each direction has its own key, so a
/// message that is sent back to its author does not pass as the other's. One thread at a time.
public final class MacKeys {
    /// The length of a MAC: the first half of HMAC-SHA-256.
    public static final int MAC_BYTES = 16;

    private static final String ALGORITHM = "HmacSHA256";

    private final Mac outgoing;
    private final Mac incoming;

    MacKeys(Bytes sharedSecret, Bytes ownKey, Bytes otherKey) throws GeneralSecurityException {
        outgoing = direction(sharedSecret, ownKey, otherKey);
        incoming = direction(sharedSecret, otherKey, ownKey);
    }

    /// Authenticates data for the other party.
    public Bytes mac(Bytes data) {
        return Bytes.wrap(compute(outgoing, data));
    }

    /// Whether the other party has authenticated the data.
    public boolean verify(Bytes data, Bytes mac) {
        return MessageDigest.isEqual(compute(incoming, data), mac.toArray());
    }

    private static byte[] compute(Mac key, Bytes data) {
        data.addTo(key);
        return Arrays.copyOf(key.doFinal(), MAC_BYTES);
    }

    private static Mac direction(Bytes sharedSecret, Bytes from, Bytes to)
            throws GeneralSecurityException {
        Mac mac = Mac.getInstance(ALGORITHM);
        mac.init(new SecretKeySpec(Digests.sha256(sharedSecret, from, to).toArray(), ALGORITHM));
        return mac;
    }
}
