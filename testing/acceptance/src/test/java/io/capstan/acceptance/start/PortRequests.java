package io.capstan.acceptance.start;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.server.Addresses;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// Sends one request to a port of a node, without a driver, and returns the answer as text.
final class PortRequests {
    private static final byte CQL_STARTUP = 1;
    private static final byte CQL_QUERY = 7;

    private PortRequests() {}

    /// The standard output of a `capstan` command that must succeed.
    static String output(String... command) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        Terminal terminal =
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false);
        assertThat(Capstan.run(terminal, command)).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString();
    }

    /// Only etcd and DynamoDB have an `operation`.
    static String ask(GatewayKind kind, InetSocketAddress port, String operation, String request)
            throws IOException {
        String origin = "http://" + Addresses.print(port);
        return switch (kind) {
            case CQL -> query(port, request);
            case REDIS, ZOOKEEPER, KAFKA -> command(port, request);
            case ETCD ->
                    post(
                            HttpRequest.newBuilder(URI.create(origin + "/v3/kv/" + operation)),
                            request);
            case DYNAMODB ->
                    post(
                            HttpRequest.newBuilder(URI.create(origin + "/"))
                                    .header("X-Amz-Target", "DynamoDB_20120810." + operation),
                            request);
        };
    }

    private static String command(InetSocketAddress port, String words) throws IOException {
        try (Socket socket = new Socket(port.getAddress(), port.getPort())) {
            socket.getOutputStream().write((words + "\r\nQUIT\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .replace("\r\n", " ")
                    .strip();
        }
    }

    private static String post(HttpRequest.Builder request, String body) {
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.sendAsync(
                            request.POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join()
                    .body()
                    .strip();
        }
    }

    /// At the level ONE. The answer is hexadecimal.
    private static String query(InetSocketAddress port, String text) throws IOException {
        try (Socket socket = new Socket(port.getAddress(), port.getPort())) {
            exchange(socket, CQL_STARTUP, "\0\1\0\013CQL_VERSION\0\0053.0.0".getBytes(UTF_8));
            byte[] body =
                    ByteBuffer.allocate(text.length() + 7)
                            .putInt(text.length())
                            .put(text.getBytes(UTF_8))
                            .putShort((short) 1)
                            .array();
            return HexFormat.of().formatHex(exchange(socket, CQL_QUERY, body));
        }
    }

    private static byte[] exchange(Socket socket, byte opcode, byte[] body) throws IOException {
        byte[] header = {4, 0, 0, 0, opcode};
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(9 + body.length)
                                .put(header)
                                .putInt(body.length)
                                .put(body)
                                .array());
        var in = new DataInputStream(socket.getInputStream());
        in.skipNBytes(header.length);
        return in.readNBytes(in.readInt());
    }
}
