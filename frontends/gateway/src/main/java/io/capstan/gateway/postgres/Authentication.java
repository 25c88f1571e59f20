package io.capstan.gateway.postgres;

import io.capstan.core.Bytes;
import io.capstan.gateway.session.LoginStep;
import io.capstan.gateway.session.User;
import io.capstan.sql.error.SqlState;
import java.util.Objects;

/// Exchanges the messages of a login, within the deadline of the [Handshake].
final class Authentication {
    private Authentication() {}

    static User run(LoginStep first, MessageReader in, MessageWriter out) {
        LoginStep step = first;
        while (true) {
            switch (step) {
                case LoginStep.Mechanisms offer -> {
                    out.authenticationSasl(offer.names());
                    out.flush();
                    MessageBody choice = in.saslResponse();
                    step =
                            offer.start()
                                    .apply(
                                            choice.text(),
                                            Objects.requireNonNullElse(
                                                    choice.value(), Bytes.EMPTY));
                }
                case LoginStep.Challenge challenge -> {
                    out.authenticationSaslContinue(challenge.message());
                    out.flush();
                    step = challenge.respond().apply(in.saslResponse().rest());
                }
                case LoginStep.Accepted(User user, Bytes lastMessage) -> {
                    if (!lastMessage.isEmpty()) out.authenticationSaslFinal(lastMessage);
                    return user;
                }
                case LoginStep.Refused(String message) ->
                        throw new FatalError(
                                first instanceof LoginStep.Mechanisms
                                        ? SqlState.INVALID_PASSWORD
                                        : SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                                message);
            }
        }
    }
}
