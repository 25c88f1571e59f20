package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads the first messages of a connection: starts or declines TLS, agrees on protocol version
/// 3.0, and collects the client's settings.
final class Handshake {
    /// A client has this long to say what it wants.
    static final long TIMEOUT_MILLIS = 10_000;

    static final int VERSION_3_0 = 3 << 16;
    static final int CANCEL_REQUEST = (1234 << 16) | 5678;
    static final int SSL_REQUEST = (1234 << 16) | 5679;
    static final int GSS_REQUEST = (1234 << 16) | 5680;

    private static final String PROTOCOL_OPTION_PREFIX = "_pq_.";

    private final ClientConnection connection;
    private final MessageReader in;
    private final MessageWriter out;
    private final Set<Integer> requested = new TreeSet<>();

    Handshake(ClientConnection connection, MessageReader in, MessageWriter out) {
        this.connection = connection;
        this.in = in;
        this.out = out;
        connection.setDeadline(TIMEOUT_MILLIS);
    }

    /// Null until the client has said what it wants.
    @Nullable StartupRequest read() {
        for (MessageBody packet = in.startupPacket(); packet != null; packet = in.startupPacket()) {
            int code = packet.i32();
            if (code == CANCEL_REQUEST)
                return new StartupRequest.Cancel(new BackendKey(packet.i32(), packet.i32()));
            boolean asksForEncryption = code == SSL_REQUEST || code == GSS_REQUEST;
            if (!asksForEncryption || !requested.add(code)) return connect(code, packet);
            if (code == SSL_REQUEST && connection.offersTls()) startTls();
            else connection.write(Bytes.utf8("N"));
        }
        return null;
    }

    private void startTls() {
        // Anybody on the network could have added these bytes, and they would count as encrypted.
        if (in.hasMoreBytes())
            throw MessageBody.violation("received unencrypted data after the request for TLS");
        connection.write(Bytes.utf8("S"));
        connection.startTls();
    }

    private StartupRequest connect(int version, MessageBody packet) {
        if (version >>> 16 != 3)
            throw SqlException.unsupported(
                            "frontend protocol " + (version >>> 16) + "." + (version & 0xffff))
                    .withHint("Use protocol 3.0.");
        Map<String, String> parameters = new LinkedHashMap<>();
        List<String> unknownOptions = new ArrayList<>();
        for (String name = packet.text(); !name.isEmpty(); name = packet.text()) {
            String value = packet.text();
            if (name.startsWith(PROTOCOL_OPTION_PREFIX)) unknownOptions.add(name);
            else parameters.put(name, value);
        }
        packet.expectEnd();
        if (version != VERSION_3_0 || !unknownOptions.isEmpty())
            out.negotiateProtocolVersion(VERSION_3_0, unknownOptions);
        return interpret(parameters);
    }

    private static StartupRequest interpret(Map<String, String> parameters) {
        String user = take(parameters, "user");
        if (user.isEmpty())
            throw new SqlException(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "no user name specified in startup packet");
        String replication = take(parameters, "replication");
        boolean replicates = replication.equals("database");
        if (!replicates && !replication.matches("(?i)|false|off|no|0"))
            throw SqlException.unsupported("physical replication")
                    .withHint(
                            "Use logical replication, with replication=database; or capstan backup.");
        String database = take(parameters, "database");
        Map<String, String> settings = StartupOptions.parse(take(parameters, "options"));
        settings.putAll(parameters);
        return new StartupRequest.Connect(
                user, database.isEmpty() ? user : database, settings, replicates);
    }

    private static String take(Map<String, String> parameters, String name) {
        return Objects.requireNonNullElse(parameters.remove(name), "");
    }
}
