package io.capstan.server.port.store;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BOOLEAN;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBlock;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.rocksdb.WriteBatch;

/// Passes rows to a batch or a file of RocksDB through its C interface. A call of its Java
/// interface costs more than all else that is done with a row of a load. For one thread.
@SuppressWarnings("restricted")
final class NativeRows implements AutoCloseable {
    private static final String BATCH_PUT = "rocksdb_writebatch_put";
    private static final String BATCH_DELETE = "rocksdb_writebatch_delete";
    private static final String FILE_PUT = "rocksdb_sstfilewriter_put";
    private static final String FILE_DELETE = "rocksdb_sstfilewriter_delete";
    private static final String FREE = "rocksdb_free";
    private static final String KEY_ORDER = "_ZN7rocksdb18BytewiseComparatorEv";
    private static final String DESTROY_WRITER = "_ZN7rocksdb13SstFileWriterD1Ev";
    private static final String CONSTRUCT_WRITER =
            "_ZN7rocksdb13SstFileWriterC1ERKNS_10EnvOptionsERKNS_7OptionsEPKNS_10ComparatorEPNS_18ColumnFamilyHandleEbNS_3Env10IOPriorityE";

    /// `Env::IO_TOTAL`, which no limit on the rate applies to.
    private static final int USUAL_PRIORITY = 4;

    private static final int FIRST_ROW_BYTES = 4 << 10;

    /// Calls a function with up to six integers or pointers; it ignores those that it lacks.
    private static final MethodHandle CALL =
            Linker.nativeLinker()
                    .downcallHandle(
                            FunctionDescriptor.of(
                                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                                    JAVA_LONG, JAVA_LONG));

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment error = arena.allocate(ADDRESS);
    private final MemorySegment put;
    private final MemorySegment delete;
    private final long target;
    private final WireWriter row = new WireWriter(FIRST_ROW_BYTES);
    private ByteBuffer copy = ByteBuffer.allocate(0);
    private long copyAddress;

    /// The C interface's batch contains nothing but the one that Java's handle points to.
    NativeRows(WriteBatch batch) {
        put = function(BATCH_PUT);
        delete = function(BATCH_DELETE);
        target = batch.getNativeHandle();
    }

    /// The C interface's writer contains nothing but a pointer.
    NativeRows(SstFileWriter file) {
        put = function(FILE_PUT);
        delete = function(FILE_DELETE);
        target = arena.allocateFrom(JAVA_LONG, file.getNativeHandle()).address();
    }

    /// Whether this platform's library, which must be loaded, has the functions.
    static boolean areSupported() {
        return Stream.of(
                        BATCH_PUT,
                        BATCH_DELETE,
                        FILE_PUT,
                        FILE_DELETE,
                        FREE,
                        KEY_ORDER,
                        DESTROY_WRITER,
                        CONSTRUCT_WRITER)
                .allMatch(name -> SymbolLookup.loaderLookup().find(name).isPresent());
    }

    private static MemorySegment function(String name) {
        return SymbolLookup.loaderLookup().findOrThrow(name);
    }

    /// Only the C++ constructor takes a column family, and can leave the file in the system's
    /// cache.
    static SstFileWriter newWriter(
            EnvOptions files, Options options, @Nullable ColumnFamilyHandle family) {
        MethodHandle construct =
                Linker.nativeLinker()
                        .downcallHandle(
                                function(CONSTRUCT_WRITER),
                                FunctionDescriptor.ofVoid(
                                        JAVA_LONG,
                                        JAVA_LONG,
                                        JAVA_LONG,
                                        JAVA_LONG,
                                        JAVA_LONG,
                                        JAVA_BOOLEAN,
                                        JAVA_INT));
        long keyOrder = call(function(KEY_ORDER), 0, 0, 0, 0, 0, 0);
        long familyHandle = family == null ? 0 : family.getNativeHandle();
        var writer = new SstFileWriter(files, options);
        var _ = call(function(DESTROY_WRITER), writer.getNativeHandle(), 0, 0, 0, 0, 0);
        try {
            construct.invokeExact(
                    writer.getNativeHandle(),
                    files.getNativeHandle(),
                    options.getNativeHandle(),
                    keyOrder,
                    familyHandle,
                    false,
                    USUAL_PRIORITY);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call RocksDB", e);
        }
        return writer;
    }

    void putAll(KvBlock block) throws RocksDBException {
        for (int i = 0; i < block.size(); i++) {
            row.clear();
            block.writeKey(i, row);
            int keyBytes = row.size();
            block.writeValue(i, row);
            put(keyBytes);
        }
    }

    void changeAll(SortedChanges changes, int from, int until) throws RocksDBException {
        for (int i = from; i < until; i++) change(changes.keyAt(i), changes.valueAt(i));
    }

    private void change(Bytes key, @Nullable Bytes value) throws RocksDBException {
        row.clear();
        row.raw(key);
        if (value != null) {
            row.raw(value);
            put(key.length());
            return;
        }
        var _ = call(delete, target, copyRow(), key.length(), error.address(), 0, 0);
        checkError();
    }

    private void put(int keyBytes) throws RocksDBException {
        long key = copyRow();
        var _ =
                call(
                        put,
                        target,
                        key,
                        keyBytes,
                        key + keyBytes,
                        row.size() - keyBytes,
                        error.address());
        checkError();
    }

    private long copyRow() {
        if (copy.capacity() < row.size()) {
            MemorySegment larger = arena.allocate(Math.max(FIRST_ROW_BYTES, 2L * row.size()));
            copy = larger.asByteBuffer();
            copyAddress = larger.address();
        }
        row.view(0).copyTo(copy.clear());
        return copyAddress;
    }

    private void checkError() throws RocksDBException {
        if (error.get(JAVA_LONG, 0) == 0) return;
        MemorySegment text = error.get(ADDRESS, 0);
        var failure = new RocksDBException(text.reinterpret(Integer.MAX_VALUE).getString(0));
        var _ = call(function(FREE), text.address(), 0, 0, 0, 0, 0);
        error.set(JAVA_LONG, 0, 0);
        throw failure;
    }

    private static long call(
            MemorySegment function, long a, long b, long c, long d, long e, long f) {
        try {
            return (long) CALL.invokeExact(function, a, b, c, d, e, f);
        } catch (Throwable failure) {
            throw new IllegalStateException("cannot call RocksDB", failure);
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
