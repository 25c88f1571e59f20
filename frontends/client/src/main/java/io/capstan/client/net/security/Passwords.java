package io.capstan.client.net.security;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import com.ongres.scram.common.util.TlsServerEndpoint;
import io.capstan.core.Bytes;
import io.capstan.core.access.PasswordVerifier;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Optional;

/// Turns passwords into verifiers the way PostgreSQL does, so that its clients can log in.
public final class Passwords {
    public static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;
    public static final int SALT_BYTES = 16;
    public static final int MAX_LENGTH = 1024;

    private Passwords() {}

    /// A verifier with a new salt. Throws a [CredentialsException] for an empty or overlong
    /// password.
    public static PasswordVerifier verifier(String password) {
        requireValid(password);
        return verifier(
                password,
                ScramFunctions.salt(SALT_BYTES, new SecureRandom()),
                PasswordVerifier.MIN_ITERATIONS);
    }

    public static boolean matches(String password, PasswordVerifier stored) {
        return isValid(password)
                && MessageDigest.isEqual(
                        stored.storedKey().toArray(),
                        verifier(password, stored.salt().toArray(), stored.iterations())
                                .storedKey()
                                .toArray());
    }

    /// What binds a login to the TLS connection on which the node presented this certificate.
    public static byte[] channelBinding(X509Certificate node) {
        try {
            return TlsServerEndpoint.getChannelBindingHash(node);
        } catch (GeneralSecurityException e) {
            throw new CredentialsException(
                    "the node's certificate is signed with "
                            + node.getSigAlgName()
                            + ", so logins with a password and channel binding fail; have an authority with an EC or RSA key sign it",
                    e);
        }
    }

    /// Why [#channelBinding] fails; empty if it works.
    public static Optional<String> bindingProblem(X509Certificate node) {
        try {
            channelBinding(node);
            return Optional.empty();
        } catch (CredentialsException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    static void requireValid(String password) {
        if (!isValid(password))
            throw new CredentialsException("a password needs 1 to " + MAX_LENGTH + " characters");
    }

    private static boolean isValid(String password) {
        return !password.isEmpty() && password.length() <= MAX_LENGTH;
    }

    private static PasswordVerifier verifier(String password, byte[] salt, int iterations) {
        byte[] salted =
                ScramFunctions.saltedPassword(
                        MECHANISM,
                        StringPreparation.POSTGRESQL_PREPARATION,
                        password.toCharArray(),
                        salt,
                        iterations);
        byte[] storedKey =
                ScramFunctions.storedKey(MECHANISM, ScramFunctions.clientKey(MECHANISM, salted));
        return new PasswordVerifier(
                iterations,
                Bytes.wrap(salt),
                Bytes.wrap(storedKey),
                Bytes.wrap(ScramFunctions.serverKey(MECHANISM, salted)));
    }
}
