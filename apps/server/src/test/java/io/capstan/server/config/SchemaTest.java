package io.capstan.server.config;

import static io.capstan.server.config.TestConfigs.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.ParseResult;
import io.capstan.node.host.HostOptions;
import io.capstan.server.NodeSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Tests that every setting of the schema has an effect, and that none is duplicated.
class SchemaTest {
    /// Sample values for every type of setting, some of which differ from the default.
    private static final List<String> SAMPLES =
            List.of(
                    "n2",
                    "on",
                    "off",
                    "127.0.0.1:9000",
                    "3",
                    "20",
                    "0.1",
                    "300ms",
                    "700ms",
                    "3s",
                    "10s",
                    "2MiB",
                    "json",
                    "region=eu,zone=a",
                    "bounded(5s)",
                    "http://127.0.0.1:4318/v1/traces");

    @Test
    void keysVariablesAndFlagsAreUniqueAndWellFormed() {
        assertThat(Schema.ALL).extracting(Setting::key).doesNotHaveDuplicates();
        assertThat(Schema.ALL).extracting(Setting::environmentVariable).doesNotHaveDuplicates();
        assertThat(Schema.ALL.stream().map(Setting::flag).filter(flag -> !flag.isEmpty()))
                .doesNotHaveDuplicates();
        assertThat(Schema.ALL)
                .allSatisfy(setting -> {
                    assertThat(setting.key()).matches("[a-z]+([._][a-z]+)*");
                    assertThat(setting.environmentVariable()).matches("CAPSTAN(_[A-Z]+)+");
                    assertThat(setting.doc()).matches("[A-Z].*\\.");
                });
    }

    @Test
    void theDefaultsMatchTheComponents() {
        Configuration named = accepted("name = n1");
        // The defaults of these follow the heap, which a host does not know.
        assertThat(
                        NodeSettingsFactory.hostOptions(
                                accepted(
                                        "name = n1",
                                        "storage.memory_tables = 256MiB",
                                        "storage.row_cache = 64MiB")))
                .isEqualTo(
                        HostOptions.named("n1", "127.0.0.1:7400")
                                .withAdminAddress("127.0.0.1:7080"));
        NodeSettings node = NodeSettingsFactory.create(named, false, Map.of());
        assertThat(node.data()).isEqualTo(Path.of("capstan-data", "n1"));
        assertThat(node.admin().getPort()).isEqualTo(7080);
    }

    @Test
    void aStartNeedsAName() {
        assertThat(NodeSettingsFactory.missing(ConfigLoader.defaults()))
                .map(ConfigError::toString)
                .hasValueSatisfying(
                        mistake -> assertThat(mistake).contains("--name", "CAPSTAN_NAME"));
        assertThat(NodeSettingsFactory.missing(accepted("name = n1"))).isEmpty();
    }

    @Test
    void clusterWideSettingsAreMarked() {
        assertThat(Schema.ALL.stream().filter(Setting::clusterWide).map(Setting::key))
                .containsExactly("raft.election_timeout", "clock.max_error", "table.consistency");
    }

    @TestFactory
    Stream<DynamicTest> everySettingChangesTheNodeSettings() {
        return Schema.ALL.stream()
                .filter(setting -> !setting.equals(NodeSchema.INSECURE))
                .map(setting ->
                        DynamicTest.dynamicTest(setting.key(), () -> checkHasEffect(setting)));
    }

    private static void checkHasEffect(Setting<?> setting) {
        List<Object> usual = settings(accepted("name = n1"));
        for (String sample : SAMPLES) {
            boolean another = setting.equals(NodeSchema.NAME);
            List<String> lines =
                    another
                            ? List.of("name = " + sample)
                            : List.of("name = n1", setting.key() + " = " + sample);
            ConfigResult verdict = ConfigLoader.read("node.conf", String.join("\n", lines));
            if (!(verdict instanceof ConfigResult.Accepted(Configuration configuration))) continue;
            if (configuration.text(setting).equals(usualText(setting))) continue;
            assertThat(settings(configuration)).isNotEqualTo(usual);
            return;
        }
        throw new AssertionError("no sample is taken by " + setting.key());
    }

    private static List<Object> settings(Configuration given) {
        return List.of(
                NodeSettingsFactory.create(given, false, Map.of()),
                ConsoleSettings.of(given),
                NodeSettingsFactory.certificates(given),
                NodeSettingsFactory.keyFile(given),
                NodeSettingsFactory.scrubBytesPerSecond(given),
                NodeSettingsFactory.keepaliveTimeout(given),
                NodeSettingsFactory.logCollector(given));
    }

    private static Optional<String> usualText(Setting<?> setting) {
        return accepted("name = n1").text(setting);
    }

    @TestFactory
    Stream<DynamicTest> printedValuesAreReadBack() {
        return Schema.ALL.stream()
                .map(setting ->
                        DynamicTest.dynamicTest(setting.key(), () -> checkRoundTrip(setting)));
    }

    private static <T> void checkRoundTrip(Setting<T> setting) {
        int read = 0;
        for (String sample : SAMPLES)
            if (setting.type().parse(sample) instanceof ParseResult.Value<T>(T value)) {
                read++;
                assertThat(setting.type().parse(setting.type().print(value)))
                        .isEqualTo(new ParseResult.Value<>(value));
            }
        assertThat(read).isPositive();
    }
}
