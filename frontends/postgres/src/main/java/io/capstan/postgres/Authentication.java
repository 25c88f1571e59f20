package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.LoginStep;
import io.capstan.serving.session.User;
import io.capstan.sql.error.SqlState;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// Exchanges the messages of a login, within the deadline of the [Handshake]. Its steps run in the
/// pool, and each returns the user if it was the last.
final class Authentication {
    private final StartupRequest.Connect request;
    private final MessageWriter out;
    private Function<MessageBody, LoginStep> next =
            _ -> {
                throw MessageBody.violation("unexpected SASL response");
            };
    private SqlState refusal = SqlState.INVALID_AUTHORIZATION_SPECIFICATION;

    Authentication(StartupRequest.Connect request, MessageWriter out) {
        this.request = request;
        this.out = out;
    }

    StartupRequest.Connect request() {
        return request;
    }

    Optional<User> start(ClientConnection connection) {
        return follow(connection.authenticate(request.user()));
    }

    Optional<User> respond(MessageBody response) {
        return follow(next.apply(response));
    }

    private Optional<User> follow(LoginStep step) {
        switch (step) {
            case LoginStep.Mechanisms offer -> {
                refusal = SqlState.INVALID_PASSWORD;
                out.authenticationSasl(offer.names());
                next = choice -> choose(offer, choice);
            }
            case LoginStep.Challenge challenge -> {
                out.authenticationSaslContinue(challenge.message());
                next = response -> challenge.respond().apply(response.rest());
            }
            case LoginStep.Accepted(User user, Bytes lastMessage) -> {
                if (!lastMessage.isEmpty()) out.authenticationSaslFinal(lastMessage);
                return Optional.of(user);
            }
            case LoginStep.Refused(String message) -> throw new FatalError(refusal, message);
        }
        out.flushSoon();
        return Optional.empty();
    }

    private static LoginStep choose(LoginStep.Mechanisms offer, MessageBody choice) {
        String mechanism = choice.text();
        return offer.start()
                .apply(mechanism, Objects.requireNonNullElse(choice.value(), Bytes.EMPTY));
    }
}
