package io.capstan.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.node.Protocols;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class CampaignVariantTest {
    @Test
    void everyProtocolAndEveryWorkloadOfTheManualHasACampaign() throws IOException {
        List<String> listed =
                CampaignVariant.all().stream()
                        .flatMap(variant -> variant.arguments().stream())
                        .toList();
        String manual = Files.readString(Path.of("../../testing/design/workloads.md"));

        assertThat(
                        Pattern.compile("--workload ([\\w-]+)")
                                .matcher(manual)
                                .results()
                                .map(found -> found.group(1)))
                .contains("etcd")
                .isSubsetOf(listed);
        assertThat(listed).containsAll(Protocols.REGISTRY.names());
    }
}
