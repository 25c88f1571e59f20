package io.capstan.server.security;

import static io.capstan.client.net.security.Passwords.MECHANISM;

import com.ongres.scram.common.ScramFunctions;
import io.capstan.core.Bytes;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.server.port.network.ConnectionRefused;
import io.capstan.server.port.network.RefusalReason;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The server's messages of one SCRAM-SHA-256 login (RFC 5802), with channel binding of the type
/// `tls-server-end-point`. As in PostgreSQL, the user is named outside of the exchange.
public final class ScramExchange {
    /// The flag `y` is refused: it says that the offer of channel binding has not reached the
    /// client.
    private static final Pattern CLIENT_FIRST =
            Pattern.compile("((?:n|p=tls-server-end-point),,)(n=[^,]{0,256},r=([!-+--~]{1,256}))");

    private static final Pattern CLIENT_FINAL =
            Pattern.compile("(c=[^,]+,r=[^,]+),p=([A-Za-z0-9+/]{43}=)");
    private static final int NONCE_LENGTH = 24;

    private final Caller caller;
    private final String serverFirst;
    private final String expectedFinal;
    private final String authMessage;

    /// `binding`: empty if the client has chosen the mechanism without channel binding.
    ScramExchange(Caller caller, PasswordVerifier verifier, Bytes binding, String clientFirst) {
        this.caller = caller;
        Matcher first = CLIENT_FIRST.matcher(clientFirst);
        if (!first.matches() || clientFirst.startsWith("n") != binding.isEmpty())
            throw new ConnectionRefused(
                    RefusalReason.LOGIN,
                    "the first SCRAM message is invalid, or disagrees about channel binding; use"
                            + " SCRAM-SHA-256-PLUS");
        String nonce = first.group(3) + ScramFunctions.nonce(NONCE_LENGTH, new SecureRandom());
        serverFirst =
                "r="
                        + nonce
                        + ",s="
                        + base64(verifier.salt().toArray())
                        + ",i="
                        + verifier.iterations();
        expectedFinal =
                "c=" + base64(Bytes.utf8(first.group(1)).concat(binding).toArray()) + ",r=" + nonce;
        authMessage = first.group(2) + "," + serverFirst + "," + expectedFinal;
    }

    public Caller caller() {
        return caller;
    }

    public String serverFirst() {
        return serverFirst;
    }

    boolean isProved(String clientFinal, PasswordVerifier verifier) {
        Matcher last = CLIENT_FINAL.matcher(clientFinal);
        return last.matches()
                && last.group(1).equals(expectedFinal)
                && ScramFunctions.verifyClientProof(
                        MECHANISM,
                        Base64.getDecoder().decode(last.group(2)),
                        verifier.storedKey().toArray(),
                        authMessage);
    }

    String serverFinal(PasswordVerifier verifier) {
        return "v="
                + base64(
                        ScramFunctions.serverSignature(
                                MECHANISM, verifier.serverKey().toArray(), authMessage));
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
