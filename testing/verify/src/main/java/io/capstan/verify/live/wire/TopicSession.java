package io.capstan.verify.live.wire;

import io.capstan.client.net.Address;
import io.capstan.core.Bytes;
import io.capstan.gatewaysim.kafka.wire.Call;
import io.capstan.gatewaysim.kafka.wire.Event;
import io.capstan.gatewaysim.kafka.wire.Fetched;
import io.capstan.gatewaysim.kafka.wire.LogCalls;
import io.capstan.gatewaysim.kafka.wire.Partition;
import io.capstan.gatewaysim.kafka.wire.Reply;
import io.capstan.gatewaysim.kafka.wire.Session;
import io.capstan.verify.judge.PairCheck;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// A topic of Kafka in which the last record of a key is its value. A read fetches what the session
/// has not yet seen of the key's partition. Transactions have two partitions of their own, since an
/// open one holds back the reads behind it.
final class TopicSession implements WireSession {
    private static final String TOPIC = "verify";
    private static final int PLAIN_PARTITIONS = 8;
    private static final int FETCH_BYTES = 1 << 20;

    /// A longer frame is a failure.
    private static final int MAX_FRAME_BYTES = 2 * FETCH_BYTES;

    private static final int TRANSACTION_MILLIS = 5_000;

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final DataInputStream in;
    private final Map<Partition, Long> positions = new HashMap<>();
    private final Map<String, Optional<String>> values = new HashMap<>();
    private int lastCorrelationId;

    TopicSession(Address node, Duration timeout) {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(new InetSocketAddress(node.host(), node.port()), socket.getSoTimeout());
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        } catch (IOException e) {
            close();
            throw new WireFailure(false, "cannot connect: " + e.getMessage());
        }
    }

    @Override
    public void createTable(SortedMap<String, String> options) {
        SortedMap<String, String> configs = new TreeMap<>();
        options.forEach((option, value) -> configs.put("capstan." + option, value));
        call(LogCalls.createTopic(TOPIC, PLAIN_PARTITIONS + 2, configs));
    }

    private static Partition partitionOf(String key) {
        int row =
                key.contains(PairCheck.PREFIX)
                        ? PairCheck.rowsOf(key.substring(key.indexOf(PairCheck.PREFIX)))
                                .indexOf(key)
                        : -1;
        return new Partition(
                TOPIC,
                row < 0 ? Math.floorMod(key.hashCode(), PLAIN_PARTITIONS) : PLAIN_PARTITIONS + row);
    }

    @Override
    public Optional<String> get(String key) {
        Partition partition = partitionOf(key);
        Fetched fetched = fetch(partition);
        for (long end = fetched.highWatermark(); fetched.next() < end; fetched = fetch(partition))
            if (fetched.next() >= fetched.lastStable())
                throw new WireFailure(false, "a transaction is open");
        return values.getOrDefault(key, Optional.empty());
    }

    private Fetched fetch(Partition partition) {
        Fetched fetched =
                call(
                        LogCalls.fetch(
                                partition,
                                positions.getOrDefault(partition, 0L),
                                true,
                                FETCH_BYTES,
                                0));
        fetched.events().values().forEach(event -> values.put(event.key(), event.value()));
        positions.put(partition, fetched.next());
        return fetched;
    }

    @Override
    public void put(String key, String value) {
        append(Event.of(key, value));
    }

    @Override
    public boolean delete(String key) {
        append(Event.tombstone(key));
        return true;
    }

    private void append(Event event) {
        call(
                LogCalls.produce(
                        partitionOf(event.key()), System.currentTimeMillis(), List.of(event)));
    }

    @Override
    public boolean compareAndSet(String key, Optional<String> expected, String value) {
        throw new UnsupportedOperationException("a topic's card promises no conditions");
    }

    /// The keys must be new.
    @Override
    public void putAll(List<String> keys, String value) {
        Session session;
        try {
            session =
                    call(
                            Session.init(
                                    Session.Protocol.NEW_EPOCHS,
                                    keys.getFirst(),
                                    TRANSACTION_MILLIS));
            for (String key : keys)
                call(
                        session.produce(
                                partitionOf(key),
                                System.currentTimeMillis(),
                                List.of(Event.of(key, value))));
        } catch (WireFailure failure) {
            throw new WireFailure(false, "before the commit: " + failure.reason());
        }
        call(session.end(true));
    }

    /// Of the errors, only a timeout leaves an outcome open, and the one that a coordinator gives
    /// instead.
    private <T> T call(Call<T> call) {
        try {
            socket.getOutputStream().write(call.frame(++lastCorrelationId).toArray());
            int length = in.readInt();
            if (length < 0 || length > MAX_FRAME_BYTES)
                throw new IOException("a frame of " + length + " bytes");
            byte[] frame = new byte[length];
            in.readFully(frame);
            Reply<T> reply = call.reply(lastCorrelationId, Bytes.wrap(frame));
            if (reply.isOk()) return reply.value();
            boolean isUnknown =
                    reply.error() == Errors.REQUEST_TIMED_OUT
                            || reply.error() == Errors.COORDINATOR_NOT_AVAILABLE;
            throw new WireFailure(isUnknown, reply.error().name() + " for " + call);
        } catch (IOException e) {
            throw WireFailure.of(e);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException broken) {
            // Nothing is left to send.
        }
    }
}
