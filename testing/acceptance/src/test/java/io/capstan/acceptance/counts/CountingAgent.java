package io.capstan.acceptance.counts;

import com.sun.management.ThreadMXBean;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Counts inside a node's JVM, and answers the questions of a [CountedNode].
public final class CountingAgent {
    /// The answer is what has been counted since the last such question, once the node is at rest.
    static final int TOTALS = 't';

    /// The answer is the bytecodes of each method since the last such question, and an empty name.
    static final int METHODS = 'm';

    private static final int MAX_METHODS = 200_000;

    /// The node is at rest if its loop sleeps, and it has run no bytecode for so long.
    private static final long REST_NANOS = 200_000;

    private static final String[] NAMES = new String[MAX_METHODS];
    private static final AtomicInteger METHOD_COUNT = new AtomicInteger();
    private static final AtomicLongArray BYTECODES_BY_METHOD = new AtomicLongArray(MAX_METHODS);
    private static final AtomicLong BYTECODES = new AtomicLong();
    private static final AtomicLong THREAD_CHANGES = new AtomicLong();
    private static volatile @Nullable Thread running;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private long allocatedBefore;
    private @Nullable Path loopState;

    private CountingAgent() {}

    /// `port`: where the questions come from.
    public static void premain(String port, Instrumentation jvm) throws IOException {
        jvm.addTransformer(new BytecodeCounting());
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port));
        socket.setTcpNoDelay(true);
        Thread.ofPlatform().daemon().start(() -> new CountingAgent().answer(socket));
    }

    static int numberOf(String method) {
        int number = METHOD_COUNT.getAndIncrement();
        NAMES[number] = method;
        return number;
    }

    /// [BytecodeCounting] puts a call of this before every basic block.
    public static void report(int method, int bytecodes) {
        BYTECODES_BY_METHOD.addAndGet(method, bytecodes);
        BYTECODES.addAndGet(bytecodes);
        if (Thread.currentThread().equals(running)) return;
        running = Thread.currentThread();
        THREAD_CHANGES.incrementAndGet();
    }

    private void answer(Socket socket) {
        try (socket) {
            var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            for (int question; (question = socket.getInputStream().read()) >= 0; out.flush()) {
                if (question == TOTALS) writeTotals(out);
                else writeMethods(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void writeTotals(DataOutputStream out) throws IOException {
        for (long seen = -1;
                isLoopRunnable() || seen != BYTECODES.get();
                LockSupport.parkNanos(REST_NANOS)) seen = BYTECODES.get();
        long allocated =
                threads.getTotalThreadAllocatedBytes() - threads.getCurrentThreadAllocatedBytes();
        out.writeLong(BYTECODES.getAndSet(0));
        out.writeLong(allocated - allocatedBefore);
        out.writeLong(THREAD_CHANGES.getAndSet(0));
        allocatedBefore = allocated;
    }

    /// On a busy machine the loop waits for its core. Its last turn would then be that of the next
    /// operation too, and be counted only once.
    private boolean isLoopRunnable() throws IOException {
        if (loopState == null) loopState = findLoopState();
        return Files.readString(loopState).contains(") R ");
    }

    private static Path findLoopState() throws IOException {
        try (var tasks = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (Path task : tasks)
                if (nameOf(task).startsWith("capstan-n1")) return task.resolve("stat");
        }
        throw new IOException("the node has no event loop");
    }

    /// Empty if the thread has just ended.
    private static String nameOf(Path task) {
        try {
            return Files.readString(task.resolve("comm"));
        } catch (IOException _) {
            return "";
        }
    }

    private static void writeMethods(DataOutputStream out) throws IOException {
        for (int method = 0; method < METHOD_COUNT.get(); method++) {
            long bytecodes = BYTECODES_BY_METHOD.getAndSet(method, 0);
            if (bytecodes == 0) continue;
            out.writeUTF(NAMES[method]);
            out.writeLong(bytecodes);
        }
        out.writeUTF("");
    }
}
