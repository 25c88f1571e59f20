package io.capstan.gatewaysim.cql;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.cql.store.Level;
import io.capstan.sim.gateway.TcpClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One statement on a connection of its own, in version 4 of the native protocol. It fetches all
/// pages of the answer.
public final class CqlCall {
    static final int UNAVAILABLE = 0x1000;
    static final int OVERLOADED = 0x1001;
    static final int BOOTSTRAPPING = 0x1002;
    static final int INVALID = 0x2200;
    private static final int WRITE_TIMEOUT = 0x1100;
    private static final int READ_TIMEOUT = 0x1200;

    private static final int HEADER_BYTES = 9;
    private static final int ERROR = 0;
    private static final int STARTUP = 1;
    private static final int READY = 2;
    private static final int QUERY = 7;
    private static final int ROWS = 2;
    private static final int PAGE_ROWS = 3;

    private final TcpClient connection;
    private final Level level;
    private final String text;
    private final Consumer<Answer> then;
    private final List<List<@Nullable Long>> rows = new ArrayList<>();
    private boolean wasSent;
    private boolean isOver;

    public CqlCall(TcpClient connection, Level level, String text, Consumer<Answer> then) {
        this.connection = connection;
        this.level = level;
        this.text = text;
        this.then = then;
    }

    public void start() {
        connection.onData(this::received);
        connection.onClose(this::abandon);
        WireWriter options = new WireWriter().u8(0).u8(1);
        for (String each : List.of("CQL_VERSION", "3.0.0"))
            options.u8(0).u8(each.length()).raw(Bytes.utf8(each));
        send(STARTUP, options);
    }

    public void abandon() {
        end(
                wasSent
                        ? new Answer.Unknown("no answer")
                        : new Answer.Refused(UNAVAILABLE, "no connection"));
    }

    private void send(int opcode, WireWriter body) {
        connection.send(
                new WireWriter()
                        .u8(4)
                        .u8(0)
                        .u8(0)
                        .u8(1)
                        .u8(opcode)
                        .i32(body.size())
                        .raw(body.bytes())
                        .bytes());
    }

    @SuppressWarnings("EnumOrdinal") // it is the code in the protocol
    private void query(@Nullable Bytes page) {
        WireWriter body = new WireWriter().i32(text.length()).raw(Bytes.utf8(text));
        body.u8(0)
                .u8(level.ordinal())
                .u8(page == null ? 0x04 : 0x0c)
                .i32(level.isSerial() ? 5000 : PAGE_ROWS);
        if (page != null) body.i32(page.length()).raw(page);
        wasSent = true;
        send(QUERY, body);
    }

    private void received() {
        while (!isOver
                && connection.unread().length() >= HEADER_BYTES
                && connection.unread().length() >= HEADER_BYTES + connection.unread().intAt(5)) {
            Bytes header = connection.take(HEADER_BYTES);
            WireReader body = new WireReader(connection.take(header.intAt(5)));
            boolean hasWarnings = (header.at(1) & 0x08) != 0;
            if (hasWarnings) for (int i = u16(body); i > 0; i--) string(body);
            if (header.at(4) == READY) query(null);
            else if (header.at(4) == ERROR) end(error(body.i32(), string(body)));
            else if (body.i32() == ROWS) page(body);
            else end(new Answer.Rows(rows));
        }
    }

    private static Answer error(int code, String message) {
        return code == WRITE_TIMEOUT || code == READ_TIMEOUT
                ? new Answer.Unknown(message)
                : new Answer.Refused(code, message);
    }

    private void page(WireReader body) {
        int flags = body.i32();
        int columns = body.i32();
        Bytes next = (flags & 0x02) == 0 ? null : body.raw(body.i32());
        int names = (flags & 0x01) == 0 ? 3 : 1;
        for (int i = names; i < 3; i++) string(body);
        for (int column = 0; column < columns; column++) {
            for (int i = 0; i < names; i++) string(body);
            u16(body);
        }
        for (int count = body.i32(); count > 0; count--) {
            List<@Nullable Long> row = new ArrayList<>();
            for (int column = 0; column < columns; column++) row.add(number(body));
            rows.add(row);
        }
        if (next == null) end(new Answer.Rows(rows));
        else query(next);
    }

    private static @Nullable Long number(WireReader body) {
        int length = body.i32();
        if (length < 0) return null;
        // Of a longer value it only matters whether it equals another.
        if (length > Long.BYTES) return (long) Arrays.hashCode(body.raw(length).toArray());
        long value = 0;
        for (int i = 0; i < length; i++) value = value << Byte.SIZE | body.u8();
        return value;
    }

    private static int u16(WireReader body) {
        return body.u8() << Byte.SIZE | body.u8();
    }

    private static String string(WireReader body) {
        return body.raw(u16(body)).utf8();
    }

    private void end(Answer answer) {
        if (isOver) return;
        isOver = true;
        connection.close();
        then.accept(answer);
    }
}
