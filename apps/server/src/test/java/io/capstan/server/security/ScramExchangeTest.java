package io.capstan.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ongres.scram.client.ScramClient;
import com.ongres.scram.common.exception.ScramException;
import io.capstan.client.net.security.Passwords;
import io.capstan.core.Bytes;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.server.port.network.ConnectionRefused;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A proof counts only for the exchange and the TLS connection for which it was made.
class ScramExchangeTest {
    private static final Bytes BINDING = Bytes.utf8("the node's certificate");

    private final PasswordVerifier verifier = Passwords.verifier("secret");
    private final ScramClient client =
            ScramClient.builder()
                    .advertisedMechanisms(List.of("SCRAM-SHA-256", "SCRAM-SHA-256-PLUS"))
                    .username("*")
                    .password("secret".toCharArray())
                    .channelBinding("tls-server-end-point", BINDING.toArray())
                    .build();
    private final String first = client.clientFirstMessage().toString();

    private ScramExchange start(Bytes binding, String message) {
        return new ScramExchange(Caller.INTERNAL, verifier, binding, message);
    }

    private String proofFor(ScramExchange exchange) throws ScramException {
        client.serverFirstMessage(exchange.serverFirst());
        return client.clientFinalMessage().toString();
    }

    @Test
    void aProofCannotBeUsedAgain() throws ScramException {
        ScramExchange exchange = start(BINDING, first);
        String proof = proofFor(exchange);
        assertThat(exchange.isProved(proof, verifier)).isTrue();
        assertThat(start(BINDING, first).isProved(proof, verifier)).isFalse();
    }

    @Test
    void aProofForAnotherCertificateFails() throws ScramException {
        ScramExchange exchange = start(Bytes.utf8("another certificate"), first);
        assertThat(exchange.isProved(proofFor(exchange), verifier)).isFalse();
    }

    @Test
    void channelBindingCannotBeLeftOutUnnoticed() {
        assertThatThrownBy(() -> start(Bytes.EMPTY, "y,,n=,r=abc"))
                .isInstanceOf(ConnectionRefused.class);
        assertThatThrownBy(() -> start(BINDING, "n,,n=,r=abc"))
                .isInstanceOf(ConnectionRefused.class);
    }
}
