package io.capstan.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.Privilege;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestRulesTest {
    private static Optional<String> denial(Grant held, boolean isOwnSession) {
        return RequestRules.attestationDenial(
                "ann", new Permissions(List.of(held)), "ledger", isOwnSession);
    }

    @Test
    void whoeverMayUseSomeRowsMayCheckTheirAnswers() {
        assertThat(denial(Grant.on(Privilege.READ, "ledger"), true)).isEmpty();
        assertThat(denial(new Grant(Privilege.WRITE, "ledger", Bytes.utf8("ann/")), true))
                .isEmpty();
        assertThat(denial(Grant.EVERYTHING, true)).isEmpty();
    }

    @Test
    void aGrantOnAnotherTableGetsNoAttestations() {
        assertThat(denial(Grant.on(Privilege.READ, "notes"), true).orElseThrow())
                .contains("lacks the privilege read on ledger");
    }

    @Test
    void nobodySendsTheKeyOfAnotherSession() {
        assertThat(denial(Grant.EVERYTHING, false).orElseThrow()).contains("another session");
    }
}
