package io.capstan.sql.routine;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.TriggerCall;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The variables of one call. Their large values count as memory of the calling statement.
public class Frame {
    /// A loop notices a cancel request or its deadline after at most this many rounds.
    private static final int STEPS_PER_INTERRUPT_CHECK = 64;

    private static final long UNCOUNTED_BYTES = 4 << 10;

    private final RoutineSession session;
    private final FunctionContext functions;
    private final @Nullable Object[] values;
    private final boolean readOnly;
    private @Nullable SqlType @Nullable [] recordTypes;
    private long @Nullable [] chargedBytes;
    private @Nullable MemoryBudget memory;
    private @Nullable Execution execution;
    private List<TriggerCall.TransitionTable> transitionTables = List.of();
    private @Nullable SqlType transitionRowType;
    private @Nullable Embedded running;
    private int steps;

    /// A `readOnly` call is one of a STABLE or IMMUTABLE function.
    public Frame(RoutineSession session, int slotCount, boolean readOnly) {
        this.session = session;
        this.functions = session.context().functions();
        this.values = new Object[slotCount];
        this.readOnly = readOnly;
    }

    /// The frame of a dynamic statement in this call.
    public Frame forDynamicStatement(int slotCount) {
        var frame = new Frame(session, slotCount, readOnly);
        frame.transitionTables = transitionTables;
        frame.transitionRowType = transitionRowType;
        return frame;
    }

    public RoutineSession session() {
        return session;
    }

    public FunctionContext functions() {
        return functions;
    }

    public boolean isReadOnly() {
        return readOnly;
    }

    public @Nullable Object[] values() {
        return values;
    }

    public @Nullable Object get(Variable variable) {
        return values[variable.slot()];
    }

    /// The value must have the variable's type.
    public void set(Variable variable, @Nullable Object value) {
        if (!Values.isSmall(value)) charge(variable.slot(), Values.sizeBytes(value));
        values[variable.slot()] = value;
    }

    /// For a variable of the type `record`. Without a type it is as if never assigned.
    public void setRecord(Variable variable, @Nullable Object row, @Nullable SqlType type) {
        if (recordTypes == null) recordTypes = new SqlType[values.length];
        recordTypes[variable.slot()] = type;
        set(variable, row);
    }

    /// Gives a parameter its first value.
    public void pass(Variable parameter, @Nullable Object value) {
        if (parameter.isRecord() && value instanceof RecordValue row)
            setRecord(parameter, row, SqlType.record(row.fields()));
        else values[parameter.slot()] = value;
    }

    public SqlType typeOf(Variable variable) {
        SqlType assigned = recordTypes == null ? null : recordTypes[variable.slot()];
        return assigned == null ? variable.type() : assigned;
    }

    public void setTransitionTables(List<TriggerCall.TransitionTable> tables, SqlType rowType) {
        transitionTables = tables;
        transitionRowType = rowType;
    }

    Optional<Relation> transitionTable(String name) {
        return transitionRows(name)
                .map(_ -> new TransitionRelation(name, Objects.requireNonNull(transitionRowType)));
    }

    public Optional<List<@Nullable Object[]>> transitionRows(String name) {
        return transitionTables.stream()
                .filter(table -> table.name().equals(name))
                .findFirst()
                .map(TriggerCall.TransitionTable::rows);
    }

    /// Counts one round of a loop.
    public void step() {
        if (++steps % STEPS_PER_INTERRUPT_CHECK == 0) functions.checkInterrupt();
    }

    /// Expressions without slots of their own share one execution.
    Execution execution(int slotCount) {
        if (slotCount > 0) return new Execution(session.context(), values, slotCount);
        if (execution == null) execution = new Execution(session.context(), values, 0);
        return execution;
    }

    void setRunning(@Nullable Embedded sql) {
        running = sql;
    }

    /// Adds the lines of CONTEXT that say what the call is doing now.
    public void describe(List<String> lines) {
        if (running != null) lines.add(running.description());
    }

    /// A variable stays charged for its largest value.
    private void charge(int slot, long bytes) {
        if (bytes < UNCOUNTED_BYTES) return;
        if (chargedBytes == null) chargedBytes = new long[values.length];
        if (bytes <= chargedBytes[slot]) return;
        memory().adjust(bytes - chargedBytes[slot]);
        chargedBytes[slot] = bytes;
    }

    /// The first call ties it to the statement that is running.
    public MemoryBudget memory() {
        if (memory == null) memory = session.memory().newShare();
        return memory;
    }

    public void close() {
        if (memory != null) memory.releaseAll();
    }
}
