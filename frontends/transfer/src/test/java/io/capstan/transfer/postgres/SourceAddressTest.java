package io.capstan.transfer.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SourceAddressTest {
    @Test
    void thePortComesFromTheUrlOrElseFromPgport() {
        assertThat(jdbcUrl("postgres://127.0.0.1:1/shop", "2")).endsWith(":1/shop");
        assertThat(jdbcUrl("postgres://127.0.0.1/shop", "2")).endsWith(":2/shop");
        assertThat(jdbcUrl("postgres://127.0.0.1/shop", "")).endsWith(":5432/shop");
    }

    @Test
    void aRootCertificateIsCheckedWhenTlsIsRequired() {
        var address =
                new SourceAddress(
                        "postgres://127.0.0.1/shop?sslmode=require",
                        Optional.empty(),
                        Map.of("PGSSLROOTCERT", "ca.crt"));
        assertThat(address.properties()).containsEntry("sslmode", "verify-ca");
    }

    private static String jdbcUrl(String url, String pgport) {
        return new SourceAddress(url, Optional.empty(), Map.of("PGPORT", pgport)).jdbcUrl();
    }
}
