package io.capstan.cql.protocol;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.ddl.SchemaChange;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.statement.Response;
import io.capstan.cql.term.Markers;
import io.capstan.cql.term.Slot;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Builds the frames that a server sends.
public final class Answers {
    private static final int RESPONSE = 0x80;
    private static final int WARNINGS = 0x08;
    private static final int EVENT_STREAM = -1;
    private static final int VOID = 1;
    private static final int ROWS = 2;
    private static final int SET_KEYSPACE = 3;
    private static final int PREPARED = 4;
    private static final int SCHEMA_CHANGE = 5;
    private static final int ONE_TABLE = 0x01;
    private static final int MORE_PAGES = 0x02;
    private static final int NO_METADATA = 0x04;

    private Answers() {}

    public static Bytes frame(int stream, int opcode, Consumer<BodyWriter> body) {
        return frame(stream, opcode, 64, body);
    }

    private static Bytes frame(int stream, int opcode, int capacity, Consumer<BodyWriter> body) {
        var out =
                new BodyWriter(capacity)
                        .int8(RESPONSE | Frame.VERSION)
                        .int8(0)
                        .int16(stream)
                        .int8(opcode)
                        .int32(0);
        body.accept(out);
        out.setInt32(Frame.HEADER_BYTES - 4, out.length() - Frame.HEADER_BYTES);
        return out.toBytes();
    }

    /// The same frame with warnings before its message.
    public static Bytes withWarnings(Bytes frame, List<String> warnings) {
        if (warnings.isEmpty()) return frame;
        Bytes body =
                new BodyWriter()
                        .strings(warnings)
                        .raw(frame.slice(Frame.HEADER_BYTES, frame.length()))
                        .toBytes();
        return new BodyWriter()
                .int8(frame.at(0))
                .int8(WARNINGS)
                .raw(frame.slice(2, Frame.HEADER_BYTES - Integer.BYTES))
                .value(body)
                .toBytes();
    }

    public static Bytes error(int stream, CqlException error) {
        return frame(
                stream,
                Frame.ERROR,
                out -> out.int32(error.kind().code()).string(error.text()).raw(error.details()));
    }

    public static Bytes result(int stream, Response response, boolean skipsHeading) {
        return frame(
                stream,
                Frame.RESULT,
                response instanceof Response.Rows rows ? rows.content().length() + 128 : 16,
                out -> {
                    switch (response) {
                        case Response.Nothing _ -> out.int32(VOID);
                        case Response.KeyspaceSet(String keyspace) ->
                                out.int32(SET_KEYSPACE).string(keyspace);
                        case Response.SchemaChanged(SchemaChange change) ->
                                writeChange(out.int32(SCHEMA_CHANGE), change);
                        case Response.Rows rows ->
                                writeHeading(
                                                out.int32(ROWS),
                                                rows.heading(),
                                                skipsHeading,
                                                rows.pagingState())
                                        .int32(rows.count())
                                        .raw(rows.content());
                    }
                });
    }

    /// Without a `heading`, every result of the statement brings its own.
    public static Bytes prepared(
            int stream,
            Bytes id,
            List<Markers.Variable> variables,
            List<Integer> routingMarkers,
            Response.@Nullable Heading heading) {
        return frame(
                stream,
                Frame.RESULT,
                out -> {
                    boolean oneTable =
                            variables.stream().map(Markers.Variable::table).distinct().count() == 1;
                    out.int32(PREPARED)
                            .shortBytes(id)
                            .int32(oneTable ? ONE_TABLE : 0)
                            .int32(variables.size())
                            .int32(routingMarkers.size());
                    routingMarkers.forEach(out::int16);
                    for (int i = 0; i < variables.size(); i++) {
                        Markers.Variable variable = variables.get(i);
                        if (i == 0 || !oneTable)
                            out.string(variable.table().keyspace()).string(variable.table().name());
                        TypeOptions.write(
                                out.string(variable.slot().name()), variable.slot().type());
                    }
                    if (heading == null) out.int32(NO_METADATA).int32(0);
                    else writeHeading(out, heading, false, null);
                });
    }

    private static BodyWriter writeHeading(
            BodyWriter out,
            Response.Heading heading,
            boolean skipped,
            @Nullable Bytes pagingState) {
        out.int32((skipped ? NO_METADATA : ONE_TABLE) | (pagingState == null ? 0 : MORE_PAGES))
                .int32(heading.columns().size());
        if (pagingState != null) out.value(pagingState);
        if (skipped) return out;
        out.string(heading.keyspace()).string(heading.table());
        for (Slot column : heading.columns())
            TypeOptions.write(out.string(column.name()), column.type());
        return out;
    }

    public static Bytes schemaEvent(SchemaChange change) {
        return frame(
                EVENT_STREAM, Frame.EVENT, out -> writeChange(out.string("SCHEMA_CHANGE"), change));
    }

    public static Bytes nodeEvent(String event, String change, Bytes ip, int port) {
        return frame(
                EVENT_STREAM,
                Frame.EVENT,
                out -> out.string(event).string(change).int8(ip.length()).raw(ip).int32(port));
    }

    private static void writeChange(BodyWriter out, SchemaChange change) {
        out.string(change.verb().name()).string(change.target().name()).string(change.keyspace());
        if (change.target() != SchemaChange.Target.KEYSPACE) out.string(change.name());
    }
}
