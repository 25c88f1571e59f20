package io.capstan.cql.session;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.locality.Locality;
import io.capstan.cql.CqlGateway;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.protocol.Frame;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.sim.gateway.GatewayCluster;
import io.capstan.sim.gateway.TcpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A connection to a simulated node, whose calls wait for their answers.
final class TestClient {
    final TcpClient socket;
    final List<String> warnings = new ArrayList<>();
    private final GatewayCluster cluster;

    /// A frame from the node.
    record Answer(int stream, int opcode, BodyReader body) {}

    TestClient(GatewayCluster cluster, int place) {
        this.cluster = cluster;
        socket = cluster.gateways().connect(place);
        call(Frame.STARTUP, new BodyWriter().int16(1).string("CQL_VERSION").string("3.0.0"));
    }

    /// A cluster with a node for each of these regions; an empty name is none.
    static GatewayCluster cluster(String... regions) {
        return new GatewayCluster(
                regions.length,
                GatewayKind.CQL,
                CqlGateway::new,
                world -> {
                    world.runShardProgramsWith(CqlGateway.register(ShardPrograms.BUILT_IN));
                    world.setLocalities(place -> new Locality(regions[place - 1], ""));
                });
    }

    static Bytes frame(int stream, int opcode, BodyWriter body) {
        return new BodyWriter()
                .int8(Frame.VERSION)
                .int8(0)
                .int16(stream)
                .int8(opcode)
                .value(body.toBytes())
                .toBytes();
    }

    /// At the level QUORUM.
    static BodyWriter query(String text) {
        return new BodyWriter().value(Bytes.utf8(text)).int16(4).int8(0);
    }

    Answer receive() {
        cluster.runUntil(() ->
                socket.unread().length() >= Frame.HEADER_BYTES
                        && socket.unread().length()
                                >= Frame.HEADER_BYTES + socket.unread().intAt(5));
        Bytes header = socket.take(Frame.HEADER_BYTES);
        var body = new BodyReader(socket.take(header.intAt(5)), ErrorKind.SERVER, "answer");
        if (header.at(1) != 0) warnings.addAll(body.strings());
        return new Answer((short) header.intAt(0), header.at(4), body);
    }

    /// Throws the error that the node answers with.
    BodyReader call(int opcode, BodyWriter body) {
        socket.send(frame(0, opcode, body));
        Answer answer = receive();
        if (answer.opcode != Frame.ERROR) return answer.body;
        int code = answer.body.int32();
        throw new CqlException(
                Stream.of(ErrorKind.values())
                        .filter(kind -> kind.code() == code)
                        .findFirst()
                        .orElseThrow(),
                answer.body.string());
    }

    void run(String... statements) {
        for (String statement : statements) call(Frame.QUERY, query(statement));
    }

    /// The rows of `SELECT JSON` and this text, without their quotes, read in pages of two.
    List<String> select(String rest) {
        var rows = new ArrayList<String>();
        Bytes state = null;
        do {
            var request =
                    new BodyWriter()
                            .value(Bytes.utf8("SELECT JSON " + rest))
                            .int16(4)
                            .int8(state == null ? 0x04 : 0x0C)
                            .int32(2);
            BodyReader in = call(Frame.QUERY, state == null ? request : request.value(state));
            in.int32();
            boolean more = (in.int32() & 2) != 0;
            in.int32();
            state = more ? in.value() : null;
            for (int names = 0; names < 3; names++) in.string();
            in.int16();
            for (int left = in.int32(); left > 0; left--)
                rows.add(in.longString().replace("\"", ""));
        } while (state != null);
        return rows;
    }

    Bytes prepare(String text) {
        BodyReader in = call(Frame.PREPARE, new BodyWriter().value(Bytes.utf8(text)));
        in.int32();
        return in.shortBytes();
    }

    void execute(Bytes id) {
        call(Frame.EXECUTE, new BodyWriter().shortBytes(id).int16(4).int8(0));
    }
}
