package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static io.capstan.acceptance.live.ConsoleApi.cut;
import static io.capstan.acceptance.live.ConsoleApi.delay;
import static io.capstan.acceptance.live.ConsoleApi.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.client.net.Address;
import io.capstan.json.JsonFields;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;

/// The console's fault lab between three processes: every kind of fault, and the scenarios that it
/// saves.
final class FaultLabIT extends LiveFixture {
    private ConsoleApi console;
    private List<String> events;
    private List<Path> scenarios;

    @BeforeAll
    void openTheLab() {
        found(3, "--faults-allowed");
        console = new ConsoleApi(n1);
        console.post("lab/tables", "{}");
        events = console.follow("lab/events");
    }

    private void awaitEvent(int seconds, String pattern) {
        within(seconds, () -> assertThat(events).last().asString().containsPattern(pattern));
    }

    private static void awaitReadiness(int seconds, ClusterNode node, int status) {
        within(seconds, () -> assertThat(node.statusOf("/readyz")).isEqualTo(status));
    }

    private static boolean listens(ClusterNode node) {
        Address address = Address.parse(node.address());
        try (Socket socket = new Socket(address.host(), address.port())) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private Path saveScenario(String table) {
        String answer = console.post("lab/scenario", "{'table':'" + table + "'}");
        return write(table + ".scenario", JsonFields.text(JsonFields.fields(answer), "text"));
    }

    @Step(1)
    void bothTablesGetVerdicts() {
        awaitEvent(30, "\"demo\".*\"result\":\"valid\".*\"carts\".*\"result\":\"valid\"");
    }

    @Step(2)
    void inAPartitionOneTableRefusesAndTheOtherIsNotLinearizable() {
        console.addFaults(List.of(cut(n1, n2), cut(n1, n3)));
        awaitEvent(30, "\"demo\".*\"refused\".*\"carts\".*\"stale\".*\"violated\"");
        assertThat(console.post("shards", "{'table':'carts','page':0}"))
                .containsPattern("\"missing\":[1-9]");
    }

    @Step(3)
    void aPausedNodeIsNotReady() {
        console.replaceFaults(List.of(delay(n1, n2, 150)), state(n3, "paused"));
        awaitReadiness(30, n3, 503);
    }

    @Step(4)
    void aStoppedNodeClosesItsPortAndRestartsInIsolation() {
        console.replaceFaults(List.of(cut(n1, n2), cut(n2, n3)), state(n2, "stopped"));
        within(30, () -> assertThat(listens(n2)).isFalse());
        console.addFaults(List.of(), state(n2, "running"));
        within(30, () -> assertThat(listens(n2)).isTrue());
    }

    @Step(5)
    void allFaultsEndAndNoTableHasBrokenItsPromise() {
        console.replaceFaults(List.of());
        awaitEvent(10, "\"halted\":\\{},\"links\":\\[]}]}$");
        awaitReadiness(30, n2, 200);
        assertThat(events)
                .noneMatch(event -> event.contains("\"promised\":true,\"result\":\"violated\""));
        scenarios = Stream.of("demo", "carts").map(this::saveScenario).toList();
    }

    /// The faults of the next step begin here, so that their time passes during the replays.
    @Step(6)
    void theSavedScenariosPassInTheSimulatorAndOnRealNodes() {
        console.addFaults(List.of(cut(n2, n3)), state(n2, "stopped"));
        kill(n1);
        for (Path scenario : scenarios) {
            offline.command("sim --scenario", scenario).spawn().succeeds();
            offline.command("verify --scenario", scenario).spawn().succeeds();
        }
    }

    @Step(7)
    void faultsEndWithoutTheNodeThatAskedForThem() {
        awaitReadiness(90, n2, 200);
    }
}
