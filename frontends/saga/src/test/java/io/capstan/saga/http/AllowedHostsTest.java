package io.capstan.saga.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.ParseResult;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Compares texts only; nothing is resolved or called.
class AllowedHostsTest {
    private final AllowedHosts hosts = of("pay.test, https://*.shop.test, 127.0.0.1:81, [::1]:*");

    static AllowedHosts of(String setting) {
        return ((ParseResult.Value<AllowedHosts>) AllowedHosts.parse(setting)).value();
    }

    private boolean allows(String url) {
        return hosts.refusal(URI.create(url)).isEmpty();
    }

    @Test
    void aListedHostIsAllowedOnItsPort() {
        assertThat(
                        List.of(
                                "http://PAY.test/a",
                                "https://pay.test:443",
                                "https://a.b.shop.test",
                                "http://127.0.0.1:81?a",
                                "http://[::1]:9"))
                .allMatch(this::allows);
    }

    @Test
    void aSimilarOneIsNot() {
        assertThat(
                        List.of(
                                "http://pay.test:8080",
                                "http://pay.test.other.test",
                                "http://pay.test@other.test",
                                "http://ann@pay.test",
                                "ftp://pay.test",
                                "http://a.shop.test",
                                "https://shop.test",
                                "https://workshop.test",
                                "http://localhost:81",
                                "http://127.0.0.1"))
                .noneMatch(this::allows);
    }

    @Test
    void noEntryStandsForAllHosts() {
        assertThat(List.of("*", "*:80", "", "a,", "a:0", "a:65536", "http://a/path"))
                .map(AllowedHosts::parse)
                .allMatch(ParseResult.Invalid.class::isInstance);
    }
}
