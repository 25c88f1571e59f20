package io.capstan.acceptance.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.capstan.acceptance.Unchecked;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.json.JsonFields;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/// Applies the changes of the table `papers`, and keeps a summary of each row, as [#SUMMARY]
/// selects it.
final class PaperMirror {
    static final String SUMMARY = "id, edition, md5(body), md5(scan)";

    private final Map<String, String> rows = new TreeMap<>();

    synchronized void apply(Map<?, ?> change) {
        if (change.get("before") instanceof Map<?, ?> row)
            assertThat(rows.remove(text(row, "id"))).as("the earlier row").isEqualTo(summary(row));
        if (change.get("after") instanceof Map<?, ?> row) rows.put(text(row, "id"), summary(row));
    }

    synchronized String rows() {
        return String.join("\n", rows.values());
    }

    /// Starts a webhook for a sink, and returns its URL.
    String listen(ProcessCluster cluster) throws IOException {
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        0,
                        "/",
                        this::receive);
        server.start();
        cluster.<AutoCloseable>closeLater(() -> server.stop(0));
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            for (Map<String, Object> message :
                    JsonFields.objects(JsonFields.fields(request), "payload"))
                if (message.get("value") instanceof Map<?, ?> change) apply(change);
            exchange.sendResponseHeaders(204, -1);
        }
    }

    private static String summary(Map<?, ?> row) {
        return String.join(
                "|",
                text(row, "id"),
                text(row, "edition"),
                md5(text(row, "body").getBytes(UTF_8)),
                md5(HexFormat.of().parseHex(text(row, "scan").substring(2))));
    }

    private static String text(Map<?, ?> row, String column) {
        return String.valueOf(row.get(column));
    }

    private static String md5(byte[] bytes) {
        return HexFormat.of()
                .formatHex(Unchecked.get(() -> MessageDigest.getInstance("MD5")).digest(bytes));
    }
}
