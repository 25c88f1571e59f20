package io.capstan.server.postgres;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.server.security.Caller;
import io.capstan.sql.activity.LockGroup;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.activity.SessionReport.Origin;
import io.capstan.sql.activity.SessionReport.Progress;
import io.capstan.sql.activity.Signal;
import io.capstan.sql.syntax.TableLockMode;
import io.capstan.sql.table.transaction.TableLocks;
import io.capstan.sql.table.write.CommandProgress;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;

/// What nodes tell each other about sessions, as the bodies of HTTP messages. The version of this
/// format is part of [SessionPages#PATH].
final class SessionMessages {
    /// A signal, and where its sender is connected from.
    record SignalRequest(Signal signal, Caller sender) {}

    private SessionMessages() {}

    static String encode(SignalRequest request) {
        Signal signal = request.signal();
        return text(
                new WireWriter()
                        .i32(signal.processId())
                        .bool(signal.terminates())
                        .text(signal.sender())
                        .bool(signal.fromAdministrator())
                        .text(request.sender().port())
                        .text(request.sender().address()));
    }

    static SignalRequest decodeSignal(String body) {
        WireReader in = reader(body);
        var signal = new Signal(in.i32(), in.bool(), in.text(), in.bool());
        return new SignalRequest(signal, new Caller(signal.sender(), in.text(), in.text()));
    }

    static String encode(NodeSessions.Report report) {
        WireWriter out = new WireWriter().varint(report.sessions().size());
        for (SessionReport session : report.sessions()) write(session, out);
        out.bool(report.lacksLocks());
        // Earlier releases stop reading here.
        for (SessionReport session : report.sessions()) write(session.work(), out);
        // Release 0.4 stops here.
        for (SessionReport session : report.sessions()) {
            out.varint(session.work().exportedSnapshots().size());
            session.work().exportedSnapshots().forEach(out::i64);
        }
        return text(out);
    }

    static NodeSessions.Report decodeReport(String body) {
        WireReader in = reader(body);
        List<SessionReport> sessions = list(in, SessionMessages::readSession);
        boolean lacksLocks = in.bool();
        if (in.remaining() > 0)
            sessions.replaceAll(session -> session.with(session.locks(), readWork(in)));
        if (in.remaining() > 0)
            sessions.replaceAll(session ->
                    session.with(
                            session.locks(),
                            session.work().withExports(list(in, WireReader::i64))));
        return new NodeSessions.Report(sessions, lacksLocks);
    }

    private static void write(SessionReport.Work work, WireWriter out) {
        out.varint(work.writtenTableOids().size());
        work.writtenTableOids().forEach(out::i32);
        CommandProgress.Report command = work.command();
        out.bool(command != null);
        if (command == null) return;
        out.text(command.command()).i32(command.tableOid()).i32(command.indexOid());
        out.text(command.phase()).i64(command.done()).i64(command.total()).i64(command.detail());
    }

    private static SessionReport.Work readWork(WireReader in) {
        return new SessionReport.Work(
                list(in, WireReader::i32),
                in.bool()
                        ? new CommandProgress.Report(
                                in.text(), in.i32(), in.i32(), in.text(), in.i64(), in.i64(),
                                in.i64())
                        : null,
                List.of());
    }

    private static void write(SessionReport session, WireWriter out) {
        Origin origin = session.origin();
        Progress progress = session.progress();
        out.i32(session.processId());
        out.text(origin.node()).text(origin.clientAddress()).i32(origin.clientPort());
        out.text(session.user()).text(session.database()).text(session.application());
        out.i64(session.startMicros()).text(progress.state().name()).text(progress.query());
        out.i64(progress.transactionStartMicros()).i64(progress.queryStartMicros());
        out.i64(progress.stateChangeMicros());
        out.text(session.waitsFor().name()).i64(session.waitStartMicros());
        out.varint(session.locks().size());
        for (LockGroup group : session.locks()) {
            out.text(group.keyspace()).bytes(group.target()).bool(group.exclusive());
            out.text(group.status().name()).bytes(group.keyHashes());
        }
        out.varint(session.tableLocks().size());
        for (TableLocks.Entry lock : session.tableLocks())
            out.i32(lock.oid()).text(lock.mode().name()).bool(lock.granted());
    }

    private static SessionReport readSession(WireReader in) {
        return new SessionReport(
                in.i32(),
                new Origin(in.text(), in.text(), in.i32()),
                in.text(),
                in.text(),
                in.text(),
                in.i64(),
                new Progress(
                        SessionReport.State.valueOf(in.text()),
                        in.text(),
                        in.i64(),
                        in.i64(),
                        in.i64()),
                SessionReport.Wait.valueOf(in.text()),
                in.i64(),
                list(in, SessionMessages::readLocks),
                list(in, SessionMessages::readTableLock),
                SessionReport.Work.NONE);
    }

    private static TableLocks.Entry readTableLock(WireReader in) {
        return new TableLocks.Entry(in.i32(), TableLockMode.valueOf(in.text()), in.bool());
    }

    private static LockGroup readLocks(WireReader in) {
        return new LockGroup(
                in.text(), in.bytes(), in.bool(), LockGroup.Status.valueOf(in.text()), in.bytes());
    }

    static <T> List<T> list(WireReader in, Function<WireReader, T> element) {
        List<T> elements = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) elements.add(element.apply(in));
        return elements;
    }

    static String text(WireWriter out) {
        return Base64.getEncoder().encodeToString(out.take().toArray());
    }

    static WireReader reader(String body) {
        return new WireReader(Bytes.wrap(Base64.getDecoder().decode(body.strip())));
    }
}
