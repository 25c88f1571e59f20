package io.capstan.serving.session;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// How far a client's login has come. Passwords are proved with SASL.
public sealed interface LoginStep {
    /// `start` takes the mechanism that the client chooses, and its first message.
    record Mechanisms(List<String> names, BiFunction<String, Bytes, LoginStep> start)
            implements LoginStep {}

    /// `respond` takes the client's response to `message`.
    record Challenge(Bytes message, Function<Bytes, LoginStep> respond) implements LoginStep {}

    /// `lastMessage` ends the SASL exchange; it is empty if there was none.
    record Accepted(User user, Bytes lastMessage) implements LoginStep {
        public Accepted(User user) {
            this(user, Bytes.EMPTY);
        }
    }

    /// The message names the cause and the remedy.
    record Refused(String message) implements LoginStep {}
}
