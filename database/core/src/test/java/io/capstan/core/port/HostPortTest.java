package io.capstan.core.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
    @ParameterizedTest
    @ValueSource(strings = {"[::1]:7400", "::1:7400", "0:0:0:0:0:0:0:1:7400", "[0:0::0:1]:7400"})
    void everyWayToWriteAnIpv6AddressIsTheSameAddress(String text) {
        assertThat(HostPort.parse(text)).hasToString("[::1]:7400").hasNoNullFieldsOrProperties();
    }

    @ParameterizedTest
    @CsvSource({
        "[2001:DB8:0:0:1:0:0:1]:1, [2001:db8::1:0:0:1]:1",
        "[1:0:3:4:5:6:7:8]:1, [1:0:3:4:5:6:7:8]:1",
        "[::ffff:10.0.0.1]:1, [::ffff:a00:1]:1",
        "[fe80::1%eth0]:1, [fe80::1%eth0]:1",
        "[::]:1, [::]:1",
        "db1.Example:07400, db1.Example:7400",
        "10.0.0.1:7400, 10.0.0.1:7400"
    })
    void theFormIsThatOfRfc5952(String text, String printed) {
        assertThat(HostPort.parse(text)).hasToString(printed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "7400",
                ":7400",
                "db1",
                "db1:",
                "db1:x",
                "db1:-1",
                "db1:65536",
                "[::1]",
                "::1",
                "[db1]:1",
                "[1:2:3]:1",
                "[::1::2]:1",
                "[1:2:3:4:5:6:7:8:9]:1",
                "[::12345]:1",
                "[::1.2.3]:1",
                "[::1.2.3.256]:1",
                "[]:1"
            })
    void whatIsNoAddressIsRefusedWithTheFormToUse(String text) {
        assertThatThrownBy(() -> HostPort.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("write HOST:PORT");
    }

    @Test
    void portZeroIsTheSystemsChoice() {
        assertThat(HostPort.parse("127.0.0.1:0").port()).isZero();
    }
}
