package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.notification.Notification;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.ValueLimits;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Encodes the server's messages. Each method has the name of its message in the protocol.
final class MessageWriter {
    /// A larger row is the error 54000.
    static final int MAX_ROW_BYTES = 2 * ValueLimits.MAX_ROW_BYTES + (1 << 20);

    private final MessageBuffer out;
    private boolean isFlushDue;
    private ClientEncoding encoding = ClientEncoding.UTF8;

    MessageWriter(ClientConnection connection) {
        out = new MessageBuffer(connection);
    }

    ClientEncoding encoding() {
        return encoding;
    }

    void use(ClientEncoding other) {
        encoding = other;
        out.use(other);
    }

    void flush() {
        isFlushDue = false;
        out.flush();
    }

    /// Leaves the flush to the event loop, which does it before the session waits for anything.
    void flushSoon() {
        isFlushDue = true;
    }

    void flushIfDue() {
        if (isFlushDue) flush();
    }

    void negotiateProtocolVersion(int version, List<String> unknownOptions) {
        out.begin('v').i32(version).i32(unknownOptions.size());
        unknownOptions.forEach(out::text);
        out.end();
    }

    void authenticationOk() {
        out.begin('R').i32(0).end();
    }

    void authenticationSasl(List<String> mechanisms) {
        out.begin('R').i32(10);
        mechanisms.forEach(out::text);
        out.u8(0).end();
    }

    void authenticationSaslContinue(Bytes message) {
        out.begin('R').i32(11).bytes(message).end();
    }

    void authenticationSaslFinal(Bytes message) {
        out.begin('R').i32(12).bytes(message).end();
    }

    void backendKeyData(BackendKey key) {
        out.begin('K').i32(key.processId()).i32(key.secret()).end();
    }

    void parameterStatus(String name, String value) {
        out.begin('S').text(name).text(value).end();
    }

    void readyForQuery(TransactionStatus status) {
        char code =
                switch (status) {
                    case IDLE -> 'I';
                    case IN_BLOCK -> 'T';
                    case FAILED -> 'E';
                };
        out.begin('Z').u8(code).end();
    }

    void parseComplete() {
        out.begin('1').end();
    }

    void bindComplete() {
        out.begin('2').end();
    }

    void closeComplete() {
        out.begin('3').end();
    }

    void portalSuspended() {
        out.begin('s').end();
    }

    void emptyQueryResponse() {
        out.begin('I').end();
    }

    void noData() {
        out.begin('n').end();
    }

    void commandComplete(String tag) {
        out.begin('C').text(tag).end();
    }

    void parameterDescription(List<SqlType> types) {
        out.begin('t').i16(types.size());
        for (SqlType type : types) out.i32(type.oid());
        out.end();
    }

    void rowDescription(List<ResultColumn> columns, FormatCodes formats) {
        out.begin('T').i16(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            ResultColumn column = columns.get(i);
            SqlType type = column.type();
            out.text(column.name()).i32(column.tableOid()).i16(column.attributeNumber());
            out.i32(type.oid()).i16(type.length()).i32(type.typmod());
            out.i16(formats.isBinary(i) ? 1 : 0);
        }
        out.end();
    }

    void dataRow(
            @Nullable Object[] row,
            List<ResultColumn> columns,
            FormatCodes formats,
            TypeContext context) {
        if (LargeRow.isLarge(row)) {
            new LargeRow(row, columns, formats, context, encoding).sendTo(out);
            return;
        }
        out.begin('D').i16(columns.size());
        long rowBytes = 0;
        for (int i = 0; i < columns.size(); i++) {
            Object value = row[i];
            if (value == null) {
                out.i32(-1);
                continue;
            }
            Bytes encoded = formats.encode(i, columns.get(i).type(), value, context, encoding);
            rowBytes += encoded.length();
            checkRowBytes(rowBytes);
            out.i32(encoded.length()).bytes(encoded);
        }
        out.end();
    }

    static void checkRowBytes(long bytes) {
        if (bytes > MAX_ROW_BYTES)
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a result row exceeds the limit of " + MAX_ROW_BYTES + " bytes");
    }

    void functionCallResponse(@Nullable Bytes result) {
        if (result == null) out.begin('V').i32(-1).end();
        else if (result.length() <= LargeRow.PIECE_LENGTH)
            out.begin('V').i32(result.length()).bytes(result).end();
        else
            out.send(
                    'V',
                    Integer.BYTES + result.length(),
                    Stream.of(LargeRow.int32(result.length()), result));
    }

    void copyInResponse(boolean binary, int columnCount) {
        copyResponse('G', binary, columnCount);
    }

    void copyOutResponse(boolean binary, int columnCount) {
        copyResponse('H', binary, columnCount);
    }

    void copyBothResponse() {
        copyResponse('W', false, 0);
    }

    private void copyResponse(char type, boolean binary, int columnCount) {
        if (binary) encoding.requireUtf8("binary COPY");
        int format = binary ? 1 : 0;
        out.begin(type).u8(format).i16(columnCount);
        for (int i = 0; i < columnCount; i++) out.i16(format);
        out.end();
    }

    void copyData(Bytes utf8) {
        Bytes data = encoding.fromUtf8(utf8);
        if (data.length() > LargeRow.PIECE_LENGTH) out.send('d', data.length(), Stream.of(data));
        else out.begin('d').bytes(data).end();
    }

    void copyDone() {
        out.begin('c').end();
    }

    void notificationResponse(Notification sent) {
        out.begin('A').i32(sent.processId()).text(sent.channel()).text(sent.payload()).end();
    }

    void noticeResponse(Notice notice) {
        beginReport('N', notice.severity().name(), notice.code(), notice.message());
        field('D', notice.detail());
        field('H', notice.hint());
        out.u8(0).end();
    }

    void errorResponse(String severity, SqlException error) {
        beginReport('E', severity, error.code(), error.getMessage());
        field('D', error.detail());
        field('H', error.hint());
        if (error.position() != SqlException.NO_POSITION)
            field('P', Integer.toString(error.position()));
        if (error.internalQuery() != null) field('p', Integer.toString(error.internalPosition()));
        field('q', error.internalQuery());
        field('W', error.context());
        field('s', error.schema());
        field('t', error.table());
        field('c', error.column());
        field('d', error.dataType());
        field('n', error.constraint());
        field('R', error.routine());
        out.u8(0).end();
    }

    private void beginReport(char type, String severity, String code, String message) {
        out.begin(type);
        field('S', severity);
        field('V', severity);
        field('C', code);
        field('M', message);
    }

    private void field(char code, @Nullable String value) {
        if (value != null) out.u8(code).text(value);
    }
}
