package io.capstan.sql.session;

import io.capstan.sql.api.LogPosition;
import io.capstan.sql.api.ReplicationSlot;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.replication.CommitStream;
import io.capstan.sql.replication.ReplicationCommand;
import io.capstan.sql.replication.StreamMessage;
import io.capstan.sql.replication.StreamOptions;
import io.capstan.sql.type.RecordValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The SQL functions for replication slots. As in PostgreSQL, no rollback undoes them.
final class SlotFunctions {
    private static final Duration POLL = Duration.ofMillis(50);

    private SlotFunctions() {}

    static void register(FunctionRegistry registry) {
        registry.forTypes("wal", "wal_insert", "wal_flush")
                .scalar(
                        "pg_current_T_lsn() pg_lsn",
                        call -> SessionFunctions.context(call).slots().currentPosition());
        registry.setReturning(
                "pg_create_logical_replication_slot(name, name, bool?, bool?) (slot_name name, lsn pg_lsn)",
                call -> List.of(create(call)).iterator());
        registry.setReturning(
                "pg_create_physical_replication_slot(name, bool?, bool?) (slot_name name, lsn pg_lsn)",
                _ -> {
                    throw ReplicationCommand.physicalRefused();
                });
        registry.scalar(
                "pg_drop_replication_slot(name) void",
                call -> {
                    slots(call).drop(call.text(0), false);
                    return "";
                });
        registry.setReturning(
                "pg_replication_slot_advance(name, pg_lsn) (slot_name name, end_lsn pg_lsn)",
                call -> List.of(advance(call)).iterator());
        for (String verb : List.of("peek", "get"))
            registry.acceptingNulls()
                    .setReturning(
                            "pg_logical_slot_"
                                    + verb
                                    + "_binary_changes(name, pg_lsn, int4, text...) (lsn pg_lsn, xid xid, data bytea)",
                            call -> changes(call, verb.equals("get")).iterator());
    }

    private static SessionSlots slots(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        context.deadline().requireThread();
        context.slots().requireRight();
        context.statement().forbidRepetition();
        return context.slots();
    }

    private static RecordValue create(Arguments call) {
        if (call.has(3) && call.bool(3)) throw SqlException.unsupported("two-phase decoding");
        ReplicationSlot slot =
                slots(call).create(call.text(0), call.text(1), call.has(2) && call.bool(2));
        return call.record(slot.name(), slot.confirmed());
    }

    private static RecordValue advance(Arguments call) {
        SessionSlots slots = slots(call);
        long present =
                LogPosition.reachedAt(
                        slots.history(SessionFunctions.context(call).deadline()).settle());
        long wanted = Long.compareUnsigned(call.int8(1), present) < 0 ? call.int8(1) : present;
        ReplicationSlot slot = slots.take(call.text(0));
        try {
            if (wanted < slot.confirmed())
                throw SqlErrors.of(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot advance replication slot to %s, minimum is %s",
                        LogPosition.text(wanted),
                        LogPosition.text(slot.confirmed()));
            return call.record(
                    slot.name(),
                    slots.update(slot, stored -> stored.at(wanted, wanted)).confirmed());
        } finally {
            slots.release(slot, stored -> stored);
        }
    }

    /// Whole transactions up to the present, or up to the first that reaches either limit.
    private static List<RecordValue> changes(Arguments call, boolean confirms) {
        @Nullable Object[] given = call.all();
        if (given[0] == null)
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "slot name must not be null");
        SessionContext context = SessionFunctions.context(call);
        long present = LogPosition.reachedAt(slots(call).history(context.deadline()).settle());
        long last =
                given[1] == null || Long.compareUnsigned(call.int8(1), present) >= 0
                        ? present
                        : call.int8(1);
        long maxRows = given[2] == null || call.int4(2) <= 0 ? Long.MAX_VALUE : call.int4(2);
        var reader = new SlotReader(context, null, call.text(0), StreamOptions.of(options(call)));
        List<RecordValue> rows = new ArrayList<>();
        reader.read(
                0,
                () -> {},
                stream -> {
                    long reached = collect(call, stream, last, maxRows, rows);
                    if (!confirms) return;
                    reader.confirm(reached, reached);
                    reader.save();
                });
        return rows;
    }

    /// Returns the position after the rows.
    private static long collect(
            Arguments call, CommitStream stream, long last, long maxRows, List<RecordValue> rows) {
        long bytes = 0;
        long position = stream.position();
        for (boolean isInTransaction = false;
                isInTransaction || (stream.position() < last && rows.size() < maxRows); ) {
            StreamMessage message = stream.next();
            if (message == null) {
                call.context().checkInterrupt();
                if (stream.position() < last) stream.await(POLL);
                continue;
            }
            if (!isInTransaction && message.position() > last) return last;
            isInTransaction = !message.isCommit();
            if (message.position() != 0) position = message.position();
            bytes += message.data().length();
            call.context().reserveValue(bytes);
            rows.add(
                    call.record(
                            position,
                            Integer.toUnsignedLong(message.transactionId()),
                            message.data()));
        }
        return stream.position();
    }

    private static Map<String, String> options(Arguments call) {
        List<@Nullable Object> words = Arrays.asList(call.all()).subList(3, call.all().length);
        if (words.size() % 2 != 0 || words.contains(null))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "options must be pairs of a name and a value");
        Map<String, String> options = new LinkedHashMap<>();
        for (int i = 0; i < words.size(); i += 2)
            options.put(String.valueOf(words.get(i)), String.valueOf(words.get(i + 1)));
        return options;
    }
}
