package io.capstan.sqlsim.program;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.api.ReplicationChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One connection of a [Subscriber]. It confirms its position only now and then, and can end in the
/// middle of a transaction.
final class SubscriberChannel implements ReplicationChannel {
    /// Its kind, two positions and a time.
    private static final int HEADER_BYTES = 25;

    private static final double CONFIRMATION_CHANCE = 0.3;

    private final SqlRun run;
    private final Subscriber subscriber;
    private final BooleanSupplier isOver;
    private final Runnable afterNewCommit;
    private final Subscriber.Decoder decoder = new Subscriber.Decoder();
    private final List<Subscriber.Change> open = new ArrayList<>();
    private long position;
    private long confirmed;
    private long lastMessage;

    SubscriberChannel(
            SqlRun run, Subscriber subscriber, BooleanSupplier isOver, Runnable afterNewCommit) {
        this.run = run;
        this.subscriber = subscriber;
        this.isOver = isOver;
        this.afterNewCommit = afterNewCommit;
    }

    @Override
    public void send(Bytes message) {
        long at = message.longAt(1);
        if (message.at(0) == 'k') {
            if (position == 0) position = at;
            if (at > position || at > subscriber.position()) advance(at, List.of());
            return;
        }
        if (at != 0 && at <= Math.max(lastMessage, position))
            run.report(ViolationCollector.FEED, "a stream has gone back to the position " + at);
        lastMessage = Math.max(lastMessage, at);
        Bytes data = message.slice(HEADER_BYTES, message.length());
        open.addAll(decoder.decode(at, data));
        if (data.at(0) != 'C') return;
        List<Subscriber.Change> changes = List.copyOf(open);
        open.clear();
        advance(at, changes);
    }

    private void advance(long to, List<Subscriber.Change> changes) {
        boolean isRepeated = subscriber.receive(position, to, changes);
        position = to;
        if (changes.isEmpty()) return;
        run.mark(
                isRepeated
                        ? ReplicatedTables.Mark.TRANSACTION_REPEATED
                        : ReplicatedTables.Mark.TRANSACTION_REPLICATED);
        if (!isRepeated) afterNewCommit.run();
    }

    @Override
    public @Nullable Bytes poll() {
        if (confirmed == position || !run.random().chance(CONFIRMATION_CHANCE)) return null;
        confirmed = position;
        return new WireWriter()
                .u8('r')
                .i64(position)
                .i64(position)
                .i64(position)
                .i64(0)
                .bool(false)
                .take();
    }

    @Override
    public boolean isEndedByClient() {
        return isOver.getAsBoolean();
    }

    @Override
    public void begin(long timeoutMillis) {}

    @Override
    public void flush() {}

    @Override
    public void end() {}
}
