package io.capstan.acceptance.console;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs all tests of the console on one cluster.
@Tag("slow")
@Timeout(180)
class ConsoleIT {
    private static ConsoleCluster shared;

    @BeforeAll
    static void startCluster(@TempDir Path folder) {
        shared = new ConsoleCluster(folder);
    }

    @AfterAll
    static void stopCluster() {
        shared.close();
    }

    @Nested
    class OverHttp extends RouteCases {
        OverHttp() {
            super(shared);
        }
    }

    @Nested
    class InChromium extends BrowserCases {
        InChromium() {
            super(shared);
        }
    }
}
