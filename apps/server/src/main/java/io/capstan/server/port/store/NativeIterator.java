package io.capstan.server.port.store;

import static java.lang.foreign.ValueLayout.JAVA_BOOLEAN;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.CopiedRows;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.ReusedBytes;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.function.Function;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// An iterator of RocksDB that steps and reads through the library's C interface. Through JNI, the
/// four calls for a row cost as much as RocksDB's own work. Used by one thread at a time.
@SuppressWarnings("restricted")
final class NativeIterator implements AutoCloseable {
    private static final FunctionDescriptor STEP = FunctionDescriptor.ofVoid(JAVA_LONG);
    private static final FunctionDescriptor FIELD =
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG);

    /// For functions that return at once. A step may read the disk.
    private static final Linker.Option QUICK = Linker.Option.critical(false);

    private static final MethodHandle NEXT = function("iter_next", STEP);
    private static final MethodHandle PREVIOUS = function("iter_prev", STEP);
    private static final MethodHandle IS_VALID =
            function("iter_valid", FunctionDescriptor.of(JAVA_BOOLEAN, JAVA_LONG), QUICK);
    private static final MethodHandle KEY = function("iter_key", FIELD, QUICK);
    private static final MethodHandle VALUE = function("iter_value", FIELD, QUICK);

    private static final MethodHandle ERROR =
            function("iter_get_error", FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_LONG));
    private static final MethodHandle FREE = function("free", STEP);

    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
    private static final long LENGTH_AT = Long.BYTES;

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private static final VarHandle WORD =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final RocksIterator rows;
    private final boolean staysInMemory;

    /// The C interface's iterator, which is a pointer to RocksDB's, and room for a length or an
    /// error.
    private final MemorySegment cell = Arena.ofAuto().allocate(JAVA_LONG, 2);

    private final long cellAddress = cell.address();

    /// It is not used again then, because it may have kept a half-done search.
    boolean hasFailed;

    NativeIterator(RocksDB db, ReadOptions reads) {
        rows = db.newIterator(reads);
        staysInMemory = reads.readTier() == ReadTier.BLOCK_CACHE_TIER;
        cell.set(JAVA_LONG, 0, rows.getNativeHandle());
    }

    private static MethodHandle function(
            String name, FunctionDescriptor type, Linker.Option... options) {
        MemorySegment address = SymbolLookup.loaderLookup().findOrThrow("rocksdb_" + name);
        return Linker.nativeLinker().downcallHandle(address, type, options);
    }

    void seek(Bytes key) {
        rows.seek(key.toArray());
    }

    void seekToLast() {
        rows.seekToLast();
    }

    /// Only on a row, as are [#key] and [#value]: RocksDB would crash the process otherwise.
    void step(boolean backward) {
        try {
            if (backward) PREVIOUS.invokeExact(cellAddress);
            else NEXT.invokeExact(cellAddress);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /// False at the end. Throws if the last move has met an error.
    boolean isOnRow(Function<RocksDBException, RuntimeException> failures) {
        try {
            if ((boolean) IS_VALID.invokeExact(cellAddress)) return true;
            if (staysInMemory) hasFailed |= hasError();
            else rows.status();
        } catch (RocksDBException e) {
            hasFailed = true;
            throw failures.apply(e);
        } catch (Throwable e) {
            throw unchecked(e);
        }
        // Any other error comes again when the row is read from the disk.
        if (hasFailed && staysInMemory) throw new KvStore.NotInMemory();
        return false;
    }

    /// RocksDB's own exception would record the whole stack, which costs more than the search.
    private boolean hasError() throws Throwable {
        cell.set(JAVA_LONG, LENGTH_AT, 0);
        ERROR.invokeExact(cellAddress, cellAddress + LENGTH_AT);
        long text = cell.get(JAVA_LONG, LENGTH_AT);
        if (text != 0) FREE.invokeExact(text);
        return text != 0;
    }

    Bytes key() {
        return copy(findKey());
    }

    Bytes value() {
        return copy(findValue());
    }

    void keyTo(ReusedBytes target) {
        long address = findKey();
        copy(address, foundLength(), target.overwrite(foundLength()), 0);
    }

    void valueTo(ReusedBytes target) {
        long address = findValue();
        copy(address, foundLength(), target.overwrite(foundLength()), 0);
    }

    void rowTo(CopiedRows target) {
        append(findKey(), target);
        append(findValue(), target);
    }

    private void append(long address, CopiedRows target) {
        int length = foundLength();
        int start = target.reserve(length);
        copy(address, length, target.data(), start);
    }

    private long findKey() {
        try {
            return (long) KEY.invokeExact(cellAddress, cellAddress + LENGTH_AT);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    private long findValue() {
        try {
            return (long) VALUE.invokeExact(cellAddress, cellAddress + LENGTH_AT);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    private int foundLength() {
        return (int) MEMORY.get(JAVA_LONG, cellAddress + LENGTH_AT);
    }

    private Bytes copy(long address) {
        byte[] bytes = new byte[foundLength()];
        copy(address, bytes.length, bytes, 0);
        return Bytes.wrap(bytes);
    }

    /// For a short field, a loop or a bulk copy takes longer to begin than to copy. So it takes
    /// pieces of a fixed size from both ends, which may overlap.
    private static void copy(long address, int length, byte[] target, int start) {
        if (length < Integer.BYTES || length > 8 * Long.BYTES)
            MemorySegment.copy(MEMORY, JAVA_BYTE, address, target, start, length);
        else if (length < Long.BYTES) {
            int last = length - Integer.BYTES;
            INT.set(target, start, MEMORY.get(JAVA_INT_UNALIGNED, address));
            INT.set(target, start + last, MEMORY.get(JAVA_INT_UNALIGNED, address + last));
        } else {
            copyEnds(address, length, target, start, 0);
            if (length > 2 * Long.BYTES) copyEnds(address, length, target, start, Long.BYTES);
            if (length > 4 * Long.BYTES) copyEnds(address, length, target, start, 2 * Long.BYTES);
            if (length > 6 * Long.BYTES) copyEnds(address, length, target, start, 3 * Long.BYTES);
        }
    }

    /// The words at this distance from each end.
    private static void copyEnds(long address, int length, byte[] target, int start, int inset) {
        int last = length - Long.BYTES - inset;
        WORD.set(target, start + inset, MEMORY.get(JAVA_LONG_UNALIGNED, address + inset));
        WORD.set(target, start + last, MEMORY.get(JAVA_LONG_UNALIGNED, address + last));
    }

    private static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) throw error;
        return new IllegalStateException("cannot call RocksDB", failure);
    }

    @Override
    public void close() {
        rows.close();
    }
}
