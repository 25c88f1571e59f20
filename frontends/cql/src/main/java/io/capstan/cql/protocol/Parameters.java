package io.capstan.cql.protocol;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.statement.Execution;
import io.capstan.cql.store.Level;
import io.capstan.cql.term.Markers;
import io.capstan.cql.term.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the values and options that follow a statement in `QUERY`, `EXECUTE` and `BATCH`. `names`
/// is empty unless the client has named its values.
public record Parameters(Execution.Options options, List<String> names) {
    private static final int VALUES = 0x01;
    private static final int SKIP_METADATA = 0x02;
    private static final int PAGE_SIZE = 0x04;
    private static final int PAGING_STATE = 0x08;
    private static final int SERIAL_LEVEL = 0x10;
    private static final int TIMESTAMP = 0x20;
    private static final int NAMES = 0x40;
    private static final int UNSET = -2;
    private static final List<Level> LEVELS = List.of(Level.values());

    public static Parameters read(BodyReader in) {
        Level level = level(in);
        int flags = in.int8();
        List<String> names = (flags & NAMES) == 0 ? List.of() : new ArrayList<>();
        Values values =
                (flags & VALUES) == 0
                        ? Values.NONE
                        : values(in, (flags & NAMES) == 0 ? null : names);
        int pageSize = (flags & PAGE_SIZE) == 0 ? 0 : in.int32();
        Bytes pagingState = (flags & PAGING_STATE) == 0 ? null : in.value();
        Level serial = (flags & SERIAL_LEVEL) == 0 ? Level.SERIAL : level(in);
        Long timestamp = (flags & TIMESTAMP) == 0 ? null : in.int64();
        if (timestamp != null && timestamp == Long.MIN_VALUE)
            throw CqlException.protocol(
                    "Out of bound timestamp, must be in [{}, {}] (got {})",
                    Long.MIN_VALUE + 1,
                    Long.MAX_VALUE,
                    timestamp);
        return new Parameters(
                new Execution.Options(
                        level,
                        values,
                        pageSize,
                        pagingState,
                        serial,
                        timestamp,
                        (flags & SKIP_METADATA) != 0),
                names);
    }

    private static Level level(BodyReader in) {
        int code = in.int16();
        if (code >= LEVELS.size())
            throw CqlException.protocol("Unknown code {} for a consistency level", code);
        return LEVELS.get(code);
    }

    public static Values values(BodyReader in, @Nullable List<String> names) {
        int count = in.int16();
        var values = new ArrayList<@Nullable Bytes>(Math.min(count, in.remaining()));
        var unset = new ArrayList<Integer>();
        for (int i = 0; i < count; i++) {
            if (names != null) names.add(in.string());
            int length = in.int32();
            if (length < UNSET) throw CqlException.protocol("Invalid ByteBuf length {}", length);
            if (length == UNSET) unset.add(i);
            values.add(length < 0 ? null : in.raw(length));
        }
        return new Values(values, unset);
    }

    /// The options, with one value for each of the statement's markers in their order.
    public Execution.Options bind(List<Markers.Variable> variables) {
        Values given = options.values();
        check(
                given.values().size() == variables.size() || !names.isEmpty(),
                "Invalid amount of bind variables");
        if (names.isEmpty()) return options;
        var values = new ArrayList<@Nullable Bytes>();
        var unset = new ArrayList<Integer>();
        for (Markers.Variable variable : variables) {
            int at = names.indexOf(variable.slot().name());
            check(at >= 0, "Invalid amount of bind variables");
            if (given.unset().contains(at)) unset.add(values.size());
            values.add(given.values().get(at));
        }
        return new Execution.Options(
                options.level(),
                new Values(values, unset),
                options.pageSize(),
                options.pagingState(),
                options.serialLevel(),
                options.timestamp(),
                options.skipsHeading());
    }
}
