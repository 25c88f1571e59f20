package io.capstan.redis.compare;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.ReplyReader;
import io.capstan.redis.resp.RespWriter;
import io.capstan.redis.resp.Texts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// A process on this machine that speaks RESP. The comparison empties its database 0.
final class RemoteServer implements Server, AutoCloseable {
    private static final int TIMEOUT_MILLIS = 30_000;

    private final Connection client;
    private final Connection subscriber;

    /// `address` is `IP:PORT`.
    RemoteServer(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        InetAddress host = InetAddress.ofLiteral(address.substring(0, Math.max(colon, 0)));
        if (!host.isLoopbackAddress())
            throw new IllegalArgumentException(
                    address + " is no loopback address, and the comparison deletes all keys");
        int port = Integer.parseInt(address.substring(colon + 1));
        client = new Connection(new Socket(host, port));
        subscriber = new Connection(new Socket(host, port));
        Reply configured = call("config", "set", "notify-keyspace-events", NOTIFICATIONS);
        if (!configured.equals(Reply.OK)) throw new IOException(address + ": " + configured);
        subscriber.call(List.of("psubscribe", CHANNEL_PREFIX + "*"));
    }

    @Override
    public Reply call(List<String> words) {
        return client.call(words);
    }

    /// A message of its own marks the end.
    @Override
    public List<String> events() {
        call("publish", CHANNEL_PREFIX + "end", "");
        List<String> events = new ArrayList<>();
        while (true) {
            List<Reply> message = Replies.items(subscriber.read());
            String event = Replies.text(message.get(2)).substring(CHANNEL_PREFIX.length());
            if (event.equals("end")) return events;
            events.add(event + " " + Replies.text(message.get(3)));
        }
    }

    @Override
    public long nowMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public void pass(long millis) {
        for (long end = nowMillis() + millis; nowMillis() < end; ) LockSupport.parkNanos(1_000_000);
    }

    @Override
    public void close() throws IOException {
        client.socket.close();
        subscriber.socket.close();
    }

    private static final class Connection {
        private final Socket socket;
        private final byte[] buffer = new byte[64 << 10];
        private Bytes unread = Bytes.EMPTY;

        Connection(Socket socket) throws IOException {
            this.socket = socket;
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
        }

        Reply call(List<String> words) {
            try {
                Bytes request = RespWriter.request(words.stream().map(Texts::bytes).toList());
                socket.getOutputStream().write(request.toArray());
                return read();
            } catch (IOException | UncheckedIOException e) {
                throw new IllegalStateException("no answer to " + words, e);
            }
        }

        Reply read() {
            while (true) {
                ReplyReader reader = new ReplyReader(unread);
                Reply reply = reader.next();
                unread = unread.slice(reader.position(), unread.length());
                if (reply != null) return reply;
                unread = unread.concat(receive());
            }
        }

        private Bytes receive() {
            try {
                int length = socket.getInputStream().read(buffer);
                if (length < 0) throw new IOException("the server has closed the connection");
                return Bytes.wrap(Arrays.copyOf(buffer, length));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
