package io.capstan.core.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which tables a grant covers.
class GrantTest {
    @ParameterizedTest
    @CsvSource({
        "orders, orders, true",
        "orders, orders2, false",
        "app_*, app_users, true",
        "app_users, app_*, false",
        "*, shop/public/t, true",
        "*, sql.shop, true",
        "s*, sql.shop, false",
        "s*, system, false",
        "s*, shop/public/t, false",
        "shop/*, shop/public/t, true",
        "shop/*, shop2/public/t, false",
        "shop/public/*, shop/*, false"
    })
    void aPatternCoversOnlyNamesOfItsOwnKind(String held, String needed, boolean covered) {
        assertThat(Grant.on(Privilege.ADMINISTER, held).includes(Grant.on(Privilege.READ, needed)))
                .isEqualTo(covered);
    }

    @Test
    void aSqlNameIsNeverAPatternOrAPath() {
        assertThat(Grant.sqlName("shop", "public/a", "*")).isEqualTo("shop/public%2Fa/%2A");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a*b", "sql.shop", "shop/orders", "*/public/t", "a b"})
    void whatCanNameNoTableCannotBeGranted(String tables) {
        assertThat(Grant.on(Privilege.READ, tables).problem()).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"READ, true", "WRITE, false", "CREATE, false", "ADMINISTER, true"})
    void onlyAdministratorsChangeTheStorageOfSql(Privilege privilege, boolean allowed) {
        Grant needed = Grant.on(privilege, "sql.shop");
        assertThat(Grant.on(privilege, "*").includes(needed)).isEqualTo(allowed);
        assertThat(needed.grantable().problem()).isEmpty();
        assertThat(needed.grantable().includes(needed)).isTrue();
    }
}
