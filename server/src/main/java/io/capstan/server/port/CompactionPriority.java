package io.capstan.server.port;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Lets RocksDB's compactions use the time in which the node waits for its disk and its peers. A
/// high nice value is not enough: Linux interrupts only threads of its idle class at once.
///
/// A node that leaves no such time stalls its writes in the end, and the compactions catch up.
public final class CompactionPriority {
    private static final Path THREADS = Path.of("/proc/self/task");
    private static final String COMPACTION_THREAD = "rocksdb:low";
    private static final int SCHED_IDLE = 5;

    private CompactionPriority() {}

    /// Call it after a store was opened. Returns at once, and does nothing on other systems.
    public static void lower() {
        if (Files.isDirectory(THREADS))
            Thread.ofPlatform()
                    .name("capstan-priority")
                    .daemon()
                    .start(CompactionPriority::lowerAll);
    }

    private static void lowerAll() {
        try (Stream<Path> threads = Files.list(THREADS)) {
            for (Path thread : threads.filter(CompactionPriority::compacts).toList())
                moveToIdleClass(Integer.parseInt(thread.getFileName().toString()));
        } catch (Throwable e) {
            System.getLogger("capstan.store")
                    .log(
                            System.Logger.Level.DEBUG,
                            "compactions keep their priority: {0}",
                            e.getMessage());
        }
    }

    private static boolean compacts(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).startsWith(COMPACTION_THREAD);
        } catch (IOException e) {
            return false; // the thread has ended
        }
    }

    @SuppressWarnings("restricted")
    private static void moveToIdleClass(int thread) throws Throwable {
        Linker linker = Linker.nativeLinker();
        MethodHandle setScheduler =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("sched_setscheduler"),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.ADDRESS));
        try (Arena arena = Arena.ofConfined()) {
            if ((int)
                            setScheduler.invokeExact(
                                    thread, SCHED_IDLE, arena.allocate(ValueLayout.JAVA_INT))
                    != 0) throw new IOException("the system refuses the idle class");
        }
    }
}
