package io.capstan.client.net.security;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/// The random value whose hash gives a client session its ids.
///
/// Nodes send answers to whoever uses these ids, and logs show them. A secure node therefore lets a
/// connection use only the ids of the secret that it presented at its login.
public record SessionSecret(Bytes value) {
    public static final int BYTES = 16;

    public static SessionSecret random() {
        byte[] value = new byte[BYTES];
        new SecureRandom().nextBytes(value);
        return new SessionSecret(Bytes.wrap(value));
    }

    public NodeId endpoint() {
        return NodeId.client(hash(value).longAt(0));
    }

    public ClientId clientId() {
        return new ClientId(hash(value).longAt(Long.BYTES));
    }

    static Bytes hash(Bytes value) {
        try {
            return Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(value.toArray()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return "the secret of " + endpoint();
    }
}
