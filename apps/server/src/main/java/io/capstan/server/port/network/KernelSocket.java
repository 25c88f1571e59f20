package io.capstan.server.port.network;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// The options of a TCP socket that the JDK lacks, with epoll and without it. Only for the
/// channel's loop, which alone can close the socket.
final class KernelSocket {
    private static final boolean IS_LINUX = PlatformDependent.normalizedOs().equals("linux");
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_INFO = 11;

    /// Since Linux 6.15.
    private static final int TCP_RTO_MAX_MS = 44;

    /// Of macOS.
    private static final int TCP_RXT_CONNDROPTIME = 0x80;

    // The start of Linux's `struct tcp_info`.
    private static final int RETRANSMITS_AT = 2;
    private static final int PROBES_AT = 3;
    private static final int LAST_DATA_RECEIVED_AT = 52;
    private static final int LAST_ACK_RECEIVED_AT = 56;
    private static final int INFO_BYTES = 60;

    private static final Optional<MethodHandle> GET = function("getsockopt", ADDRESS);
    private static final Optional<MethodHandle> SET = function("setsockopt", JAVA_INT);
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    /// `silentMillis`: since the other host's last packet. `unanswered`: retransmissions or probes
    /// in a row.
    record State(long silentMillis, int unanswered) {}

    private KernelSocket() {}

    /// Empty on other systems than Linux.
    static Optional<State> stateOf(SocketChannel channel) {
        if (!IS_LINUX || !channel.isOpen()) return Optional.empty();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment info = arena.allocate(INFO_BYTES, Integer.BYTES);
            MemorySegment length = arena.allocateFrom(JAVA_INT, INFO_BYTES);
            int result =
                    (int)
                            GET.orElseThrow()
                                    .invokeExact(
                                            descriptor(channel),
                                            IPPROTO_TCP,
                                            TCP_INFO,
                                            info,
                                            length);
            if (result != 0 || length.get(JAVA_INT, 0) < INFO_BYTES)
                throw new IOException("the kernel has no TCP_INFO");
            return Optional.of(
                    new State(
                            Math.min(
                                    Integer.toUnsignedLong(
                                            info.get(JAVA_INT, LAST_DATA_RECEIVED_AT)),
                                    Integer.toUnsignedLong(
                                            info.get(JAVA_INT, LAST_ACK_RECEIVED_AT))),
                            Math.max(
                                    info.get(JAVA_BYTE, RETRANSMITS_AT),
                                    info.get(JAVA_BYTE, PROBES_AT))));
        } catch (Throwable e) {
            warn(e);
            return Optional.empty();
        }
    }

    /// macOS gives up by itself after this time. Linux is told to try four times within it: it
    /// would probe a full receive window only every two minutes in the end. A kernel may refuse.
    static void limitRetransmissions(SocketChannel channel, long timeoutMillis) {
        if (IS_LINUX) set(channel, TCP_RTO_MAX_MS, Math.clamp(timeoutMillis / 4, 1_000, 120_000));
        else if (PlatformDependent.isOsx())
            set(channel, TCP_RXT_CONNDROPTIME, (int) Math.ceilDiv(timeoutMillis, 1_000));
    }

    private static void set(SocketChannel channel, int option, int value) {
        try (Arena arena = Arena.ofConfined()) {
            var _ =
                    (int)
                            SET.orElseThrow()
                                    .invokeExact(
                                            descriptor(channel),
                                            IPPROTO_TCP,
                                            option,
                                            arena.allocateFrom(JAVA_INT, value),
                                            Integer.BYTES);
        } catch (Throwable e) {
            warn(e);
        }
    }

    /// The JDK has no public way to it.
    private static int descriptor(SocketChannel channel) throws NoSuchFieldException {
        if (channel instanceof UnixChannel unix) return unix.fd().intValue();
        Object ofJdk = ((NioSocketChannel) channel).unsafe().ch();
        return PlatformDependent.getInt(
                ofJdk,
                PlatformDependent.objectFieldOffset(ofJdk.getClass().getDeclaredField("fdVal")));
    }

    @SuppressWarnings("restricted")
    private static Optional<MethodHandle> function(String name, MemoryLayout length) {
        Linker linker = Linker.nativeLinker();
        FunctionDescriptor type =
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, length);
        return linker.defaultLookup()
                .find(name)
                .map(address -> linker.downcallHandle(address, type));
    }

    private static void warn(Throwable cause) {
        if (HAS_WARNED.getAndSet(true)) return;
        System.getLogger("capstan.network")
                .log(
                        System.Logger.Level.WARNING,
                        "a client that vanishes during an answer is noticed only when the system gives up on it: {0}",
                        cause.toString());
    }
}
