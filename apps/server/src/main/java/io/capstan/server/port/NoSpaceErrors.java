package io.capstan.server.port;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Distinguishes a full disk from a broken one. An exceeded quota counts as a full disk.
///
/// Exceptions of Java and RocksDB contain no error number, only the C library's text for it, in the
/// language of the process. So this class asks the C library for its texts of the two errors that
/// mean "no space", and compares.
public final class NoSpaceErrors {
    private static final int ENOSPC = 28;
    private static final int EDQUOT_LINUX = 122;
    private static final int EDQUOT_MACOS = 69;

    /// The English texts of the common C libraries, for a JVM that forbids native calls.
    private static final List<String> ENGLISH = List.of("No space left on device", "uota exceeded");

    /// Longer texts are cut off; there are none.
    private static final int MAX_TEXT_BYTES = 1_024;

    public static final NoSpaceErrors OF_PROCESS = new NoSpaceErrors(systemTexts());

    private final List<String> texts = new ArrayList<>(ENGLISH);

    /// `textOf`: the C library's text for an error number.
    NoSpaceErrors(IntFunction<String> textOf) {
        boolean mac = System.getProperty("os.name", "").startsWith("Mac");
        for (int number : new int[] {ENOSPC, mac ? EDQUOT_MACOS : EDQUOT_LINUX}) {
            String text = textOf.apply(number);
            if (!text.isBlank()) texts.add(text);
        }
    }

    /// Whether an exception with this message means that there was no space.
    public boolean matches(@Nullable String message) {
        return message != null && texts.stream().anyMatch(message::contains);
    }

    @SuppressWarnings("restricted") // strerror has no side effects, and its text ends with a zero
    private static IntFunction<String> systemTexts() {
        Charset charset =
                Charset.forName(System.getProperty("sun.jnu.encoding"), Charset.defaultCharset());
        try {
            Linker linker = Linker.nativeLinker();
            MethodHandle strerror =
                    linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("strerror"),
                            FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
            return number -> {
                try {
                    MemorySegment text = (MemorySegment) strerror.invokeExact(number);
                    return decode(text.reinterpret(MAX_TEXT_BYTES), charset);
                } catch (Throwable e) {
                    return "";
                }
            };
        } catch (RuntimeException e) {
            return _ -> "";
        }
    }

    private static String decode(MemorySegment text, Charset charset) {
        int length = 0;
        while (length < MAX_TEXT_BYTES && text.get(ValueLayout.JAVA_BYTE, length) != 0) length++;
        return new String(text.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE), charset);
    }
}
