package io.capstan.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.ClusterSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Checks that `docs/reference/configuration.md` matches the schema.
class ConfigurationPageTest {
    private final String page;

    ConfigurationPageTest() throws IOException {
        page = Files.readString(Path.of("../../docs/reference/configuration.md"));
    }

    @Test
    void theTableIsTheSchema() {
        List<String> shown = page.lines().filter(line -> line.startsWith("| `")).toList();
        assertThat(String.join("\n", shown))
                .isEqualTo(Schema.ALL.stream().map(this::row).collect(Collectors.joining("\n")));
    }

    @Test
    void theExampleIsAccepted() {
        List<String> examples = new ArrayList<>();
        for (String block : page.split("```ini\n", -1)) examples.add(block.split("```", -1)[0]);
        assertThat(examples).hasSize(2);
        assertThat(TestConfigs.errors(examples.get(1))).isEmpty();
    }

    @Test
    void everySettingOfTheClusterIsInTheManual() throws IOException {
        String jobs = Files.readString(Path.of("../../docs/operate/jobs.md"));
        for (ClusterSetting setting : ClusterSetting.all())
            assertThat(jobs).contains("\n| `" + setting.settingName() + "` |");
    }

    private String row(Setting<?> setting) {
        String flag = setting.flag().isEmpty() ? "" : "`" + setting.flag() + "`";
        String uniform = setting.clusterWide() ? " *The same on every node.*" : "";
        return "| "
                + String.join(
                        " | ",
                        "`" + setting.key() + "`",
                        flag,
                        setting.allowedValues(),
                        setting.defaultText(),
                        setting.doc() + uniform)
                + " |";
    }
}
