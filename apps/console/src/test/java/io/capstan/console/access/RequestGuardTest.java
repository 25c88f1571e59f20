package io.capstan.console.access;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.server.Addresses;
import io.capstan.server.admin.AdminQuery;
import io.capstan.server.config.ConsoleSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Which requests the console accepts. No test opens a socket.
class RequestGuardTest {
    private static RequestGuard guard(ConsoleSettings.RowAccess rows, String admin) {
        return new RequestGuard(
                new ConsoleSettings(rows, false, List.of("db1.example")),
                Addresses.peer(admin),
                Optional::empty);
    }

    private final RequestGuard local = guard(ConsoleSettings.RowAccess.LOCAL, "127.0.0.1:7080");

    private static AdminQuery get(Map<String, String> headers) {
        return new AdminQuery("GET", "/console", "", headers, "");
    }

    @Test
    void onlyAddressesAndTheNodesOwnNamesAreHosts() {
        for (String host :
                List.of("localhost:9", "127.0.0.1:7080", "[::1]:7080", "[::1]", "DB1.example"))
            local.check(get(Map.of("host", host, "origin", "http://" + host)));
        for (String host :
                List.of("other.example:7080", "127.0.0.1.example", "localhost.example", ""))
            assertThatThrownBy(() -> local.check(get(Map.of("host", host))))
                    .hasMessageContaining("console.url");
    }

    @Test
    void anotherOriginIsRefusedEvenOnTheSameMachine() {
        for (String origin : List.of("http://localhost:3000", "https://other.example", "null"))
            assertThatThrownBy(() ->
                            local.check(get(Map.of("host", "localhost:7080", "origin", origin))))
                    .hasMessageContaining("may not use");
    }

    @Test
    void rowsLeaveTheMachineOnlyIfTheSettingSaysSo() {
        local.require(Permission.ROWS, get(Map.of()));
        guard(ConsoleSettings.RowAccess.ON, "0.0.0.0:7080").require(Permission.ROWS, get(Map.of()));
        RequestGuard exposed = guard(ConsoleSettings.RowAccess.LOCAL, "0.0.0.0:7080");
        exposed.require(Permission.STATUS, get(Map.of()));
        assertThatThrownBy(() -> exposed.require(Permission.ROWS, get(Map.of())))
                .hasMessageContaining("console.rows = on");
        assertThatThrownBy(() ->
                        local.require(Permission.ROWS, get(Map.of("x-forwarded-for", "192.0.2.1"))))
                .hasMessageContaining("console.rows = on");
    }
}
