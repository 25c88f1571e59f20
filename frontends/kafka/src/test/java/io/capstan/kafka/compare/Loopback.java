package io.capstan.kafka.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Servers on loopback.
final class Loopback implements Server {
    private static final Duration SETTLING = Duration.ofMillis(1200);
    private static final Duration POLLING = Duration.ofMillis(40);

    private final List<Integer> ports;

    Loopback(List<Integer> ports) {
        this.ports = ports;
    }

    @Override
    public int nodes() {
        return ports.size();
    }

    @Override
    public Connection connect(int node) {
        return unchecked(() -> {
            var socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(node));
            socket.setSoTimeout(Round.TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            return new OverSocket(socket);
        });
    }

    @Override
    public void settle(BooleanSupplier until) {
        for (long polls = SETTLING.dividedBy(POLLING); polls > 0 && !until.getAsBoolean(); polls--)
            LockSupport.parkNanos(POLLING.toNanos());
    }

    private interface Transfer<T> {
        T run() throws IOException;
    }

    private static <T> T unchecked(Transfer<T> transfer) {
        try {
            return transfer.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record OverSocket(Socket socket) implements Connection {
        @Override
        public void send(byte[] bytes) {
            try {
                socket.getOutputStream().write(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public byte[] receive(int count) {
            return unchecked(() -> socket.getInputStream().readNBytes(count));
        }

        @Override
        public boolean hasAnswer() {
            return unchecked(() -> socket.getInputStream().available() > 0);
        }

        @Override
        public void close() {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
