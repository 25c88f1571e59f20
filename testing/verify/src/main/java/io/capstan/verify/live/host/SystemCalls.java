package io.capstan.verify.live.host;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/// The two calls of Linux that no common program makes for us.
final class SystemCalls {
    private static final long EXT4_IOC_SHUTDOWN = 0x8004587dL;
    private static final int EXT4_GOING_FLAGS_NOLOGFLUSH = 2;
    private static final int CLONE_NEWNET = 0x40000000;
    private static final int O_RDONLY = 0;

    private SystemCalls() {}

    /// Makes the file system of this folder fail every access, and forget what it has not written.
    static void shutDownFileSystem(Path folder) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment flags = arena.allocateFrom(JAVA_INT, EXT4_GOING_FLAGS_NOLOGFLUSH);
            withFile(
                    folder,
                    file ->
                            call(
                                    "ioctl",
                                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
                                    file,
                                    EXT4_IOC_SHUTDOWN,
                                    flags));
        }
    }

    /// Moves the calling thread, which must be a platform thread.
    static void enterNetwork(Path namespace) {
        withFile(
                namespace,
                file ->
                        call(
                                "setns",
                                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT),
                                file,
                                CLONE_NEWNET));
    }

    private static void withFile(Path path, IntConsumer use) {
        try (Arena arena = Arena.ofConfined()) {
            int file =
                    call(
                            "open",
                            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                            arena.allocateFrom(path.toString()),
                            O_RDONLY);
            try {
                use.accept(file);
            } finally {
                call("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT), file);
            }
        }
    }

    @SuppressWarnings("restricted")
    private static int call(String name, FunctionDescriptor type, Object... arguments) {
        Linker linker = Linker.nativeLinker();
        try {
            int result =
                    (int)
                            linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type)
                                    .invokeWithArguments(arguments);
            if (result < 0) throw new IOException("the kernel refuses");
            return result;
        } catch (Throwable e) {
            throw new HostFailure("call " + name, e);
        }
    }
}
