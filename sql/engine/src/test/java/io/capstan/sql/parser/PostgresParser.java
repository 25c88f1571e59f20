package io.capstan.sql.parser;

import static java.lang.foreign.MemoryLayout.PathElement.groupElement;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.StructLayout;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/// PostgreSQL's own parser, from the library of Debian's `libpg-query-dev`.
@SuppressWarnings("restricted")
final class PostgresParser {
    /// What the parser says about a text.
    sealed interface Verdict {}

    record Accepted(String treeJson) implements Verdict {}

    record Rejected(String message, int position) implements Verdict {}

    private static final StructLayout RESULT =
            MemoryLayout.structLayout(
                    ADDRESS.withName("tree"),
                    ADDRESS.withName("stderr"),
                    ADDRESS.withName("error"));
    private static final StructLayout ERROR =
            MemoryLayout.structLayout(
                    ADDRESS.withName("message"),
                    ADDRESS.withName("function"),
                    ADDRESS.withName("file"),
                    JAVA_INT.withName("line"),
                    JAVA_INT.withName("position"));

    private final MethodHandle parse;
    private final MethodHandle free;

    private PostgresParser(SymbolLookup library) {
        Linker linker = Linker.nativeLinker();
        parse =
                linker.downcallHandle(
                        library.findOrThrow("pg_query_parse"),
                        FunctionDescriptor.of(RESULT, ADDRESS));
        free =
                linker.downcallHandle(
                        library.findOrThrow("pg_query_free_parse_result"),
                        FunctionDescriptor.ofVoid(RESULT));
    }

    /// Empty if the library is absent or has the grammar of another version than 15.
    static Optional<PostgresParser> load() {
        SymbolLookup library;
        try {
            library = SymbolLookup.libraryLookup(System.mapLibraryName("pg_query"), Arena.global());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        return Optional.of(new PostgresParser(library))
                .filter(parser ->
                        parser.parse("") instanceof Accepted(String json)
                                && json.startsWith("{\"version\":15"));
    }

    Verdict parse(String sql) {
        try (Arena arena = Arena.ofConfined()) {
            var result =
                    (MemorySegment)
                            parse.invokeExact((SegmentAllocator) arena, arena.allocateFrom(sql));
            Verdict verdict = verdict(result);
            free.invokeExact(result);
            return verdict;
        } catch (Throwable failure) {
            throw new IllegalStateException("libpg_query failed on: " + sql, failure);
        }
    }

    private static Verdict verdict(MemorySegment result) {
        MemorySegment error = pointer(result, RESULT, "error");
        if (error.address() == 0) {
            return new Accepted(pointer(result, RESULT, "tree").getString(0));
        }
        return new Rejected(
                pointer(error, ERROR, "message").getString(0),
                error.get(JAVA_INT, ERROR.byteOffset(groupElement("position"))));
    }

    private static MemorySegment pointer(MemorySegment struct, StructLayout layout, String field) {
        return struct.get(ADDRESS, layout.byteOffset(groupElement(field)))
                .reinterpret(Integer.MAX_VALUE);
    }
}
