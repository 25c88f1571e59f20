package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.api.ReplicationChannel;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.replication.CommitStream;
import io.capstan.sql.replication.StreamMessage;
import io.capstan.sql.store.KvException;
import io.capstan.sql.type.time.DateTimes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Sends a slot's stream after `START_REPLICATION`, with keepalives, and takes the reader's
/// confirmations.
///
/// A keepalive has the position up to which all is sent. So a reader confirms it although nothing
/// has changed, and an idle slot keeps no old versions.
final class SlotSender {
    /// A stream that neither moves nor can be saved for so long ends, so that its reader tries
    /// another node.
    private static final long CUT_OFF_MICROS = 15_000_000;

    private static final Duration POLL = Duration.ofMillis(50);
    private static final long INPUT_INTERVAL_MICROS = 50_000;
    private static final long KEEPALIVE_INTERVAL_MICROS = 1_000_000;

    /// Every node fetches a changed slot. So it is saved this often while transactions are
    /// confirmed.
    private static final long SAVE_INTERVAL_MICROS = 1_000_000;

    private static final long IDLE_SAVE_INTERVAL_MICROS = 3_000_000;

    /// Its kind, three positions, a time, and whether it wants an answer.
    private static final int STATUS_BYTES = 2 + 4 * Long.BYTES;

    /// Leaves long work once the client has ended the stream.
    private static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final Environment environment;
    private final ReplicationChannel channel;
    private final SlotReader reader;

    /// A reader that says nothing for so long is disconnected. After half of that it is asked.
    private final long timeoutMillis;

    private @Nullable CommitStream stream;
    private long lastCommit;
    private long inputMicros;
    private long heardMicros;
    private long keepaliveMicros;
    private long savedMicros;
    private long aliveMicros;
    private long positionAtSave;
    private boolean hasAsked;

    SlotSender(
            Environment environment,
            ReplicationChannel channel,
            SlotReader reader,
            long timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
        this.environment = environment;
        this.channel = channel;
        this.reader = reader;
    }

    /// Returns when the client has ended the stream.
    void run(long start) {
        try {
            reader.read(start, this::attendIfDue, this::send);
        } catch (Ended _) {
            channel.end();
        } finally {
            channel.close();
        }
    }

    private void send(CommitStream opened) {
        channel.begin(timeoutMillis);
        stream = opened;
        heardMicros = environment.monotonicMicros();
        savedMicros = heardMicros;
        aliveMicros = heardMicros;
        sendKeepalive(opened, false);
        while (true) {
            for (StreamMessage message = opened.next(); message != null; message = opened.next())
                send(message);
            channel.flush();
            reader.check();
            opened.await(POLL);
        }
    }

    private void send(StreamMessage message) {
        if (message.isCommit()) lastCommit = message.position();
        channel.send(
                new WireWriter()
                        .u8('w')
                        .i64(message.position())
                        .i64(message.position())
                        .i64(now())
                        .raw(message.data())
                        .take());
    }

    private void attendIfDue() {
        long micros = environment.monotonicMicros();
        CommitStream open = stream;
        if (open == null || micros - inputMicros < INPUT_INTERVAL_MICROS) return;
        inputMicros = micros;
        boolean wantsAnswer = false;
        for (Bytes message = channel.poll(); message != null; message = channel.poll()) {
            heardMicros = micros;
            wantsAnswer |= receive(message, open);
        }
        if (channel.isEndedByClient()) throw new Ended();
        long silentMillis = timeoutMillis == 0 ? 0 : (micros - heardMicros) / 1_000;
        if (silentMillis > timeoutMillis)
            throw new SqlException(
                    SqlState.CONNECTION_FAILURE,
                    "terminating walsender process due to replication timeout");
        boolean asks = silentMillis > timeoutMillis / 2;
        if (wantsAnswer
                || (asks && !hasAsked)
                || micros - keepaliveMicros >= KEEPALIVE_INTERVAL_MICROS) sendKeepalive(open, asks);
        hasAsked = asks;
        if (micros - savedMicros
                >= (lastCommit > reader.saved() ? SAVE_INTERVAL_MICROS : IDLE_SAVE_INTERVAL_MICROS))
            save(open);
    }

    /// Returns whether the reader wants an answer.
    private boolean receive(Bytes message, CommitStream open) {
        if (!message.isEmpty() && message.at(0) == 'h')
            return false; // only a physical standby means something by it
        if (message.length() < STATUS_BYTES || message.at(0) != 'r')
            throw new SqlException(
                    SqlState.PROTOCOL_VIOLATION,
                    "unexpected message from the reader of a replication slot");
        reader.confirm(message.longAt(1 + Long.BYTES), open.position());
        return message.at(STATUS_BYTES - 1) != 0;
    }

    private void sendKeepalive(CommitStream open, boolean wantsAnswer) {
        keepaliveMicros = environment.monotonicMicros();
        channel.send(
                new WireWriter().u8('k').i64(open.position()).i64(now()).bool(wantsAnswer).take());
        channel.flush();
    }

    private void save(CommitStream open) {
        long micros = environment.monotonicMicros();
        try {
            reader.save();
            aliveMicros = micros;
        } catch (KvException _) {
            // The stream needs no system group. The slot only keeps more until the next save.
            if (open.position() > positionAtSave) aliveMicros = micros;
            else if (micros - aliveMicros > CUT_OFF_MICROS)
                throw new SqlException(
                                SqlState.CANNOT_CONNECT_NOW,
                                "this node cannot reach the cluster, so its stream stands still")
                        .withHint("Read the slot through another node.");
        }
        positionAtSave = open.position();
        savedMicros = environment.monotonicMicros();
    }

    private long now() {
        return DateTimes.fromUnixMicros(environment.unixMicros());
    }
}
