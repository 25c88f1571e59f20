package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.serving.cluster.NodeBusy;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.LoginStep;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.jspecify.annotations.Nullable;

/// The SASL exchange of one connection. A client with a certificate needs none.
final class Login {
    private static final String PLAIN = "PLAIN";

    /// Capstan stores verifiers for this hash only.
    private static final String SCRAM = "SCRAM-SHA-256";

    private final Client client;
    private final ClientConnection connection;

    /// Takes the client's next message. Null before the handshake, and after the end.
    private @Nullable Function<Bytes, Promise<Bytes>> next;

    private boolean hasShakenHands;
    private boolean hasFailed;

    /// After version 0 of the handshake, its messages come in frames of their own, without a call.
    private boolean isBare;

    Login(Client client, ClientConnection connection) {
        this.client = client;
        this.connection = connection;
    }

    boolean expectsBareMessage() {
        return isBare && next != null;
    }

    /// The connection then ends.
    boolean hasFailed() {
        return hasFailed;
    }

    SaslHandshakeResponseData handshake(SaslHandshakeRequestData request, int version) {
        List<String> mechanisms =
                client.shared.node().users().isSecure() ? List.of(SCRAM, PLAIN) : List.of(PLAIN);
        Code code =
                hasShakenHands
                        ? Code.ILLEGAL_SASL_STATE
                        : mechanisms.contains(request.mechanism())
                                ? Code.NONE
                                : Code.UNSUPPORTED_SASL_MECHANISM;
        hasShakenHands = true;
        hasFailed = code != Code.NONE;
        isBare = version == 0;
        if (!hasFailed)
            next = request.mechanism().equals(PLAIN) ? this::checkPassword : this::beginScram;
        return new SaslHandshakeResponseData()
                .setErrorCode(code.number())
                .setMechanisms(mechanisms);
    }

    Promise<SaslAuthenticateResponseData> authenticate(SaslAuthenticateRequestData request) {
        var answer = new SaslAuthenticateResponseData().setErrorMessage(null);
        return respond(Bytes.wrap(request.authBytes()))
                .map(message -> answer.setAuthBytes(message.toArray()))
                .recover(
                        Rejection.class,
                        why ->
                                Promise.of(
                                        answer.setErrorCode(why.code().number())
                                                .setErrorMessage(why.getMessage())));
    }

    /// [NodeBusy] passes: clients do not retry after a refused login, but do after a closed
    /// connection.
    Promise<Bytes> respond(Bytes message) {
        Function<Bytes, Promise<Bytes>> step = next;
        next = null;
        return Promise.from(() ->
                        step == null
                                ? Promise.failed(
                                        Code.ILLEGAL_SASL_STATE.because("no login has begun"))
                                : step.apply(message))
                .recover(
                        RuntimeException.class,
                        why -> {
                            hasFailed = true;
                            throw why instanceof NodeBusy || why instanceof Rejection
                                    ? why
                                    : refusal(String.valueOf(why.getMessage()));
                        });
    }

    private static Rejection refusal(String why) {
        return Code.SASL_AUTHENTICATION_FAILED.because(why);
    }

    /// The message has the user to act as, the user, and the password.
    private Promise<Bytes> checkPassword(Bytes message) {
        String[] parts = message.utf8().split("\0", -1);
        if (parts.length != 3 || !(parts[0].isEmpty() || parts[0].equals(parts[1])))
            throw refusal("PLAIN needs one user's name and password");
        return client.remote
                .logIn(parts[1], parts[2])
                .map(user -> {
                    client.become(user);
                    return Bytes.EMPTY;
                });
    }

    /// The message is like `n,,n=ann,r=NONCE`.
    private Promise<Bytes> beginScram(Bytes message) {
        String[] parts = message.utf8().split(",", -1);
        if (parts.length < 4 || !parts[2].startsWith("n="))
            throw refusal("the first message of SCRAM is malformed");
        String name = parts[2].substring(2).replace("=2C", ",").replace("=3D", "=");
        return offload(() -> {
            LoginStep first = connection.authenticate(name);
            return first instanceof LoginStep.Mechanisms offer
                    ? offer.start().apply(SCRAM, message)
                    : new LoginStep.Refused(
                            "the client has a certificate, which logs it in; use SSL without SASL");
        });
    }

    private Promise<Bytes> offload(Supplier<LoginStep> step) {
        return client.shared
                .node()
                .loop()
                .offload(step)
                .map(result ->
                        switch (result) {
                            case LoginStep.Challenge challenge -> {
                                next =
                                        response ->
                                                offload(() -> challenge.respond().apply(response));
                                yield challenge.message();
                            }
                            case LoginStep.Accepted accepted -> {
                                client.remote.proved();
                                client.become(accepted.user());
                                yield accepted.lastMessage();
                            }
                            case LoginStep.Refused refused -> throw refusal(refused.message());
                            case LoginStep.Mechanisms _ ->
                                    throw refusal("the login has begun already");
                        });
    }
}
