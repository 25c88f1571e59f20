package io.capstan.server.config;

import static io.capstan.server.config.NodeSchema.LISTEN;
import static io.capstan.server.config.TestConfigs.accepted;
import static io.capstan.server.config.TestConfigs.environment;
import static io.capstan.server.config.TestConfigs.errors;
import static io.capstan.server.config.TestConfigs.flag;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which source of a setting wins, and the error messages.
class ConfigLoaderTest {
    @TempDir Path folder;

    private Path file(String text) throws IOException {
        return Files.writeString(folder.resolve("node.conf"), text);
    }

    @Test
    void flagsOverrideEnvironmentFileAndDefaults() throws IOException {
        Optional<Path> file = Optional.of(file("\nlisten = 127.0.0.1:1001\n"));
        Map<String, String> variable = environment(LISTEN, "127.0.0.1:1002");
        List<RawValue> flag = List.of(flag(LISTEN, "127.0.0.1:1003"));

        Configuration all = accepted(ConfigLoader.load(file, variable, flag));
        assertThat(all.of(LISTEN)).isEqualTo("127.0.0.1:1003");
        assertThat(all.source(LISTEN)).hasToString("--listen");

        Configuration noFlag = accepted(ConfigLoader.load(file, variable, List.of()));
        assertThat(noFlag.of(LISTEN)).isEqualTo("127.0.0.1:1002");
        assertThat(noFlag.source(LISTEN)).hasToString("CAPSTAN_LISTEN");

        Configuration fileAlone = accepted(ConfigLoader.load(file, Map.of(), List.of()));
        assertThat(fileAlone.of(LISTEN)).isEqualTo("127.0.0.1:1001");
        assertThat(fileAlone.source(LISTEN)).hasToString(file.get() + ":2");

        assertThat(ConfigLoader.defaults().of(LISTEN)).isEqualTo("127.0.0.1:7400");
        assertThat(ConfigLoader.defaults().source(LISTEN)).hasToString("default");
    }

    @Test
    void anOverriddenInvalidValueIsReported() throws IOException {
        Optional<Path> file = Optional.of(file("listen = here\n"));
        ConfigResult verdict =
                ConfigLoader.load(file, Map.of(), List.of(flag(LISTEN, "127.0.0.1:1003")));
        assertThat(errors(verdict))
                .containsExactly(
                        file.get() + ":1: listen: 'here' is not an address; write" + " HOST:PORT");
    }

    @Test
    void anUnknownKeyIsReportedWithLineAndSuggestion() {
        assertThat(errors("name = n1", "lisetn = 127.0.0.1:1"))
                .containsExactly(
                        "node.conf:2: there is no setting 'lisetn'; did you mean 'listen'?");
        assertThat(errors("segment_size = 1GiB"))
                .containsExactly(
                        "node.conf:1: there is no setting 'segment_size'; did you mean"
                                + " 'log.segment_size'?");
        assertThat(errors("colour = red"))
                .containsExactly("node.conf:1: there is no setting 'colour'");
    }

    @Test
    void anOutOfRangeValueIsReportedWithTheRange() {
        assertThat(errors("raft.heartbeat_interval = 1ms"))
                .containsExactly(
                        "node.conf:1: raft.heartbeat_interval: '1ms' is out of range: 5ms to 10s");
        assertThat(errors("log.segment_size = 2GiB"))
                .containsExactly(
                        "node.conf:1: log.segment_size: '2GiB' is out of range: 1MiB to 1GiB");
        assertThat(errors("raft.append_entries = 0"))
                .containsExactly(
                        "node.conf:1: raft.append_entries: '0' is out of range: 1 to 65536 entries");
        assertThat(errors("clock.max_drift = 0.5"))
                .containsExactly("node.conf:1: clock.max_drift: '0.5' is out of range: 0.0 to 0.4");
    }

    @Test
    void valuesNeedUnits() {
        assertThat(accepted("log.segment_size = 2 MiB").of(HostSchema.SEGMENT_SIZE))
                .isEqualTo(2L << 20);
        assertThat(accepted("raft.quiesce_after = 1m").of(RaftSchema.QUIESCE_AFTER))
                .isEqualTo(Duration.ofMinutes(1));
        assertThat(errors("log.segment_size = 67108864", "raft.quiesce_after = 5"))
                .satisfiesExactly(
                        size -> assertThat(size).contains(":1:", "is not a size", "as in 64MiB"),
                        time -> assertThat(time).contains(":2:", "is not a duration", "250ms"));
        assertThat(errors("log.segment_size = 64MB")).first().asString().contains("KiB, MiB");
    }

    @Test
    void everyErrorIsReportedInLineOrder() {
        assertThat(
                        errors(
                                "raft.election_timeout = 200ms",
                                "[raft]",
                                "raft.leases = maybe",
                                "data =",
                                "nonsense",
                                "raft.election_timeout = 1s"))
                .satisfiesExactly(
                        one -> assertThat(one).contains(":1:", "at least 3 times"),
                        one -> assertThat(one).contains(":2:", "sections are not supported"),
                        one -> assertThat(one).contains(":3:", "'maybe' is neither on nor off"),
                        one -> assertThat(one).contains(":4: data: the value is empty"),
                        one -> assertThat(one).contains(":5: 'nonsense' does not have the form"),
                        one -> assertThat(one).contains(":6:", "already set by node.conf:1"));
    }

    @Test
    void unrelatedVariablesAreIgnoredAndMisspellingsReported() {
        Map<String, String> others =
                Map.of("CAPSTAN_DEBUG", "1", "CAPSTAN_PORT_7400_TCP_ADDR", "x", "CAPSTAN_JOIN", "");
        assertThat(
                        accepted(ConfigLoader.load(Optional.empty(), others, List.of()))
                                .find(NodeSchema.JOIN))
                .isEmpty();
        ConfigResult slip =
                ConfigLoader.load(
                        Optional.empty(), Map.of("CAPSTAN_LISTNE", "127.0.0.1:1"), List.of());
        assertThat(errors(slip))
                .containsExactly(
                        "CAPSTAN_LISTNE: there is no such setting; did you mean CAPSTAN_LISTEN?");
    }

    @Test
    void anUnreadableFileIsNamed() throws IOException {
        Path missing = folder.resolve("missing.conf");
        assertThat(errors(ConfigLoader.load(missing)))
                .containsExactly(missing + ": there is no such file");
        Path noText = Files.write(folder.resolve("x"), new byte[] {(byte) 0xc3, 0x28});
        assertThat(errors(ConfigLoader.load(noText)))
                .containsExactly(noText + ":1: not UTF-8 text; save the file as UTF-8");
        Path large = file("#".repeat((int) ConfigLoader.MAX_FILE_BYTES + 1));
        assertThat(errors(ConfigLoader.load(large)))
                .containsExactly(large + ": the file has more than 1MiB");
    }
}
