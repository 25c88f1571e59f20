package io.capstan.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.gateway.GatewayKind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/// Repeats the queries whose answers a release's gateways gave; `scripts/live/gateways/stored.py`
/// has recorded them.
final class StoredGatewayAnswers {
    static final String FILE = "gateways.tsv";

    private StoredGatewayAnswers() {}

    static void compare(Path stored, Map<GatewayKind, InetSocketAddress> ports) throws IOException {
        if (!Files.exists(stored.resolve(FILE))) return;
        for (String line : Files.readAllLines(stored.resolve(FILE))) {
            String[] fields = line.split("\t", -1);
            GatewayKind kind = GatewayKind.valueOf(fields[0].toUpperCase(Locale.ROOT));
            String answer =
                    PortRequests.ask(
                            kind, Objects.requireNonNull(ports.get(kind)), fields[1], fields[2]);
            assertThat(withoutTerm(answer)).as(fields[2]).isEqualTo(withoutTerm(fields[3]));
        }
    }

    private static String withoutTerm(String answer) {
        return answer.replaceFirst("\"raft_term\":\"\\d+\"", "");
    }
}
