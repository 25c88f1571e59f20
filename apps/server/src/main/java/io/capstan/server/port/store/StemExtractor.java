package io.capstan.server.port.store;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.rocksdb.Options;

/// Makes RocksDB add each key's stem (see `View.scanVersions`) to its Bloom filters, so that the
/// search for a row skips the files and memory tables that have no version of it.
///
/// RocksDB's own prefix extractors take a fixed number of bytes, but stems have any length. Its C
/// interface accepts other extractors as functions. Those must not call Java: the process would
/// hang at its exit, when RocksDB joins its threads. So they are a few instructions of x86-64.
///
/// Files record the extractor's name, and RocksDB searches those with another name or none without
/// a filter. So programs with and without this class can open the same store. Decision 39.
final class StemExtractor {
    /// Files keep it. Another definition of a stem needs another name.
    private static final String NAME = "capstan.WithoutLastEightBytes";

    /// `stem(state, key, length, &stemLength)` sets `stemLength = length - 8` and returns `key`:
    /// `lea rax,[rdx-8]; mov [rcx],rax; mov rax,rsi; ret`.
    private static final String STEM = "488d42f8 488901 4889f0 c3";

    /// `hasStem(state, key, length)` returns `length > 8`: `xor eax,eax; cmp rdx,8; seta al; ret`.
    private static final String HAS_STEM = "31c0 4883fa08 0f97c0 c3";

    /// Returns the state, which is the name, and is also the destructor: `mov rax,rdi; ret`.
    private static final String IDENTITY = "4889f8 c3";

    private static final long PAGE_BYTES = 4 << 10;

    private static final long STEM_AT = 0;
    private static final long HAS_STEM_AT = 32;
    private static final long IDENTITY_AT = 64;
    private static final long NAME_AT = 96;
    private static final long READ_AND_EXECUTE = 1 | 4;

    /// Calls a C function with up to five integers or pointers; it ignores those that it lacks.
    @SuppressWarnings("restricted")
    private static final MethodHandle CALL =
            Linker.nativeLinker()
                    .downcallHandle(
                            FunctionDescriptor.of(
                                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                                    JAVA_LONG));

    /// The address of the functions; empty on other platforms, and if the system refuses.
    private static final Optional<Long> CODE = load();

    private StemExtractor() {}

    /// Returns false if this machine must do without it.
    static boolean addTo(Options options) {
        if (CODE.isEmpty()) return false;
        long code = CODE.get();
        SymbolLookup rocks = SymbolLookup.loaderLookup();
        long extractor =
                call(
                        rocks.findOrThrow("rocksdb_slicetransform_create"),
                        code + NAME_AT,
                        code + IDENTITY_AT,
                        code + STEM_AT,
                        code + HAS_STEM_AT,
                        code + IDENTITY_AT);
        // The options of the C interface contain nothing but those that Java's handle points to.
        call(
                rocks.findOrThrow("rocksdb_options_set_prefix_extractor"),
                options.getNativeHandle(),
                extractor);
        return true;
    }

    private static Optional<Long> load() {
        if (!System.getProperty("os.name").equals("Linux")
                || !System.getProperty("os.arch").equals("amd64")) return Optional.empty();
        MemorySegment page = Arena.global().allocate(PAGE_BYTES, PAGE_BYTES);
        copy(STEM, page.asSlice(STEM_AT));
        copy(HAS_STEM, page.asSlice(HAS_STEM_AT));
        copy(IDENTITY, page.asSlice(IDENTITY_AT));
        page.setString(NAME_AT, NAME);
        MemorySegment protect = Linker.nativeLinker().defaultLookup().findOrThrow("mprotect");
        if ((int) call(protect, page.address(), PAGE_BYTES, READ_AND_EXECUTE) == 0)
            return Optional.of(page.address());
        System.getLogger("capstan.store")
                .log(
                        System.Logger.Level.WARNING,
                        "the system forbids executable memory, so reads of rows use no Bloom"
                                + " filters and are slower");
        return Optional.empty();
    }

    private static void copy(String instructions, MemorySegment target) {
        target.copyFrom(
                MemorySegment.ofArray(HexFormat.of().parseHex(instructions.replace(" ", ""))));
    }

    private static long call(MemorySegment function, long... arguments) {
        long[] all = Arrays.copyOf(arguments, 5);
        try {
            return (long) CALL.invokeExact(function, all[0], all[1], all[2], all[3], all[4]);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call a C function", e);
        }
    }
}
