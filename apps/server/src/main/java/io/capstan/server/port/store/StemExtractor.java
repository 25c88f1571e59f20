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
/// hang at its exit, when RocksDB joins its threads. So they are a few machine instructions.
///
/// Files record the extractor's name, and RocksDB searches those with another name or none without
/// a filter. So programs with and without this class can open the same store. Decision 39.
final class StemExtractor {
    /// Files keep it. Another definition of a stem needs another name.
    private static final String NAME = "capstan.WithoutLastEightBytes";

    /// Three functions in the platform's C convention, in hexadecimal:
    /// - `stem(state, key, length, &stemLength)` sets `stemLength = length - 8` and returns `key`;
    /// - `hasStem(state, key, length)` returns `length > 8`;
    /// - `identity(state)` returns the state, which is the name. It is also the destructor.
    private record MachineCode(String stem, String hasStem, String identity) {}

    private static final MachineCode X86_64 =
            new MachineCode(
                    // lea rax,[rdx-8]; mov [rcx],rax; mov rax,rsi; ret
                    "488d42f8 488901 4889f0 c3",
                    // xor eax,eax; cmp rdx,8; seta al; ret
                    "31c0 4883fa08 0f97c0 c3",
                    // mov rax,rdi; ret
                    "4889f8 c3");

    private static final MachineCode ARM_64 =
            new MachineCode(
                    // sub x2,x2,#8; str x2,[x3]; mov x0,x1; ret
                    "422000d1 620000f9 e00301aa c0035fd6",
                    // cmp x2,#8; cset w0,hi; ret
                    "5f2000f1 e0979f1a c0035fd6",
                    // ret
                    "c0035fd6");

    /// The largest page of the supported processors.
    private static final long PAGE_BYTES = 64 << 10;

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
    private static final Optional<Long> CODE = machineCode().flatMap(StemExtractor::load);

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

    private static Optional<MachineCode> machineCode() {
        return switch (System.getProperty("os.name") + " " + System.getProperty("os.arch")) {
            case "Linux amd64" -> Optional.of(X86_64);
            case "Linux aarch64" -> Optional.of(ARM_64);
            default -> Optional.empty();
        };
    }

    private static Optional<Long> load(MachineCode code) {
        MemorySegment page = Arena.global().allocate(PAGE_BYTES, PAGE_BYTES);
        copy(code.stem, page.asSlice(STEM_AT));
        copy(code.hasStem, page.asSlice(HAS_STEM_AT));
        copy(code.identity, page.asSlice(IDENTITY_AT));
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
