package io.capstan.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.Address;
import org.junit.jupiter.api.Test;

/// How the shell understands where to connect.
class SqlUrlTest {
    @Test
    void missingPartsGetCapstansDefaults() {
        assertThat(SqlUrl.parse("postgres://a,[::1],c:1"))
                .isEqualTo(new SqlUrl("capstan", "a:7432,[::1]:7432,c:1", "capstan", ""));
        assertThat(SqlUrl.parse("postgresql://ann@a:1/shop?x=y"))
                .isEqualTo(new SqlUrl("ann", "a:1", "shop", "?x=y"));
    }

    @Test
    void aNativeAddressStandsForItsDefaultSqlPort() {
        assertThat(SqlUrl.ofNodes(Address.parseAll("a:7401")).hosts()).isEqualTo("a:7433");
    }

    @Test
    void sqlInPlaceOfTheUrlIsExplained() {
        assertThatThrownBy(() -> SqlUrl.parse("select 1")).hasMessageContaining("-c");
    }
}
