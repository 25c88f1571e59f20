package io.capstan.server.port.store;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Makes the store's threads use the time in which the node waits for its disk and its peers.
///
/// They get a lower priority and a long time slice: since Linux 6.12, a thread that wakes up with a
/// shorter one interrupts them. But they keep a share of the processor. In the idle class,
/// compactions would get none from a node that is busy refusing a flood, and writes would stop.
public final class BackgroundPriorities {
    /// The name of the thread that writes the full buffers of a [BufferedStore].
    public static final String BUFFER_THREAD = "capstan-store";

    private static final String FLUSH_THREAD = "rocksdb:high";
    private static final String COMPACTION_THREAD = "rocksdb:low";
    private static final Path PROCESS = Path.of("/proc/self");
    private static final Path THREADS = PROCESS.resolve("task");

    static final int SCHED_BATCH = 3;

    /// A third of the share of the process's other threads.
    static final int ADDED_NICE = 5;

    private static final int MAX_NICE = 19;
    private static final long LONGEST_SLICE_NANOS = 100_000_000;

    /// The number of a field in `/proc/PID/stat`.
    static final int NICE_FIELD = 19;

    // The layout of `struct sched_attr`.
    private static final int ATTRIBUTES_BYTES = 48;
    private static final int POLICY_AT = 4;
    private static final int NICE_AT = 16;
    private static final int SLICE_AT = 24;

    private BackgroundPriorities() {}

    /// Call it once the store's threads run. Does nothing on other systems.
    public static void lower() {
        if (!Files.isDirectory(THREADS)) return;
        try (Stream<Path> threads = Files.list(THREADS)) {
            int nice = Math.min(MAX_NICE, statField(PROCESS, NICE_FIELD) + ADDED_NICE);
            for (Path thread : threads.toList())
                switch (nameOf(thread)) {
                    case BUFFER_THREAD, FLUSH_THREAD, COMPACTION_THREAD -> schedule(thread, nice);
                    default -> {}
                }
        } catch (Throwable e) {
            System.getLogger("capstan.store")
                    .log(
                            System.Logger.Level.DEBUG,
                            "the store keeps the priority of its threads: {0}",
                            e.getMessage());
        }
    }

    /// The same for the calling thread.
    public static void lowerThisThread() {
        if (!Files.isDirectory(THREADS)) return;
        try {
            int nice = Math.min(MAX_NICE, statField(PROCESS, NICE_FIELD) + ADDED_NICE);
            schedule(Path.of("/proc/thread-self").toRealPath(), nice);
        } catch (Throwable e) {
            System.getLogger("capstan.store")
                    .log(
                            System.Logger.Level.DEBUG,
                            "a thread keeps its priority: {0}",
                            e.getMessage());
        }
    }

    /// Empty if the thread has ended.
    private static String nameOf(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).strip();
        } catch (IOException e) {
            return "";
        }
    }

    /// The second field is a name in parentheses, which may contain blanks.
    static int statField(Path thread, int number) throws IOException {
        String line = Files.readString(thread.resolve("stat"));
        return Integer.parseInt(
                line.substring(line.lastIndexOf(')') + 2).split(" ", -1)[number - 3]);
    }

    /// Most C libraries lack `sched_setattr`, so it is called by its number. If the system refuses,
    /// the thread keeps its priority.
    @SuppressWarnings("restricted")
    private static void schedule(Path thread, int nice) throws Throwable {
        Linker linker = Linker.nativeLinker();
        MethodHandle systemCall =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("syscall"),
                        FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG),
                        Linker.Option.firstVariadicArg(1));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attributes = arena.allocate(ATTRIBUTES_BYTES, Long.BYTES);
            attributes.set(JAVA_INT, 0, ATTRIBUTES_BYTES);
            attributes.set(JAVA_INT, POLICY_AT, SCHED_BATCH);
            attributes.set(JAVA_INT, NICE_AT, nice);
            attributes.set(JAVA_LONG, SLICE_AT, LONGEST_SLICE_NANOS);
            long id = Long.parseLong(thread.getFileName().toString());
            systemCall.invokeExact(setAttributesNumber(), id, attributes, 0L);
        }
    }

    private static long setAttributesNumber() throws IOException {
        String processor = System.getProperty("os.arch");
        return switch (processor) {
            case "amd64" -> 314;
            case "aarch64", "riscv64" -> 274;
            case "s390x" -> 345;
            case "ppc64le" -> 355;
            default -> throw new IOException("the system calls of " + processor + " are unknown");
        };
    }
}
