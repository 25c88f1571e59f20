package io.capstan.server.compatibility;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientBuilder;
import io.capstan.server.local.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that were written against the first release compile and run.
@Tag("slow")
class FormerNamesIT {
    @TempDir Path folder;

    @Test
    void aProgramOfTheFirstReleaseRunsUnchanged() {
        try (LocalCluster cluster =
                        LocalCluster.start(
                                new LocalCluster.Plan(folder, 3, OptionalInt.of(0), false));
                CapstanClient client = client(cluster)) {
            new FormerNamesProgram(client).run();
        }
    }

    private static CapstanClient client(LocalCluster cluster) {
        ClientBuilder builder = CapstanClient.builder().deadline(Duration.ofSeconds(60));
        cluster.entries().forEach(node -> builder.contact(node.address()));
        return builder.build();
    }
}
