package io.capstan.server.postgres;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.activity.StatementKey;
import io.capstan.sql.activity.StatementReport;
import io.capstan.sql.activity.StatementTotals;

/// What nodes tell each other about statements, in the form of [SessionMessages].
final class StatementMessages {
    private StatementMessages() {}

    static String encode(StatementReport report) {
        WireWriter out = new WireWriter().varint(report.statements().size());
        for (StatementTotals totals : report.statements()) {
            write(totals.key(), out).text(totals.query()).i64(totals.calls()).i64(totals.rows());
            out.i64(totals.totalMicros()).i64(totals.minMicros()).i64(totals.maxMicros());
            out.i64(Double.doubleToLongBits(totals.squaredDeviations()));
        }
        return SessionMessages.text(out.i64(report.evictions()).i64(report.resetMicros()));
    }

    static StatementReport decodeReport(String body) {
        WireReader in = SessionMessages.reader(body);
        return new StatementReport(
                SessionMessages.list(in, StatementMessages::readTotals), in.i64(), in.i64());
    }

    private static StatementTotals readTotals(WireReader in) {
        return new StatementTotals(
                readKey(in),
                in.text(),
                in.i64(),
                in.i64(),
                in.i64(),
                in.i64(),
                in.i64(),
                Double.longBitsToDouble(in.i64()));
    }

    static String encode(StatementKey pattern, long unixMicros) {
        return SessionMessages.text(write(pattern, new WireWriter()).i64(unixMicros));
    }

    static void applyReset(String body, NodeStatements statements) {
        WireReader in = SessionMessages.reader(body);
        statements.reset(readKey(in), in.i64());
    }

    private static WireWriter write(StatementKey key, WireWriter out) {
        return out.text(key.user()).text(key.database()).i64(key.queryId());
    }

    private static StatementKey readKey(WireReader in) {
        return new StatementKey(in.text(), in.text(), in.i64());
    }
}
