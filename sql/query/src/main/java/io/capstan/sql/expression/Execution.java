package io.capstan.sql.expression;

import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.StatementContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Everything that changes while one statement runs. Plans hold no state, so they can be reused.
public final class Execution {
    /// A statement notices a cancel request or its deadline after at most this many steps.
    private static final int STEPS_PER_INTERRUPT_CHECK = 128;

    /// Further long ORs of a statement are tested one alternative after the other.
    private static final int MAX_HASHED_ORS = 32;

    private final StatementContext context;
    private final FunctionContext functions;
    private final @Nullable Object[] parameters;
    private final @Nullable Object[] slots;
    private final StatementMemory sharedMemory;
    private @Nullable MemoryBudget memory;
    private long operandBytes;
    private @Nullable ExecutionStatistics statistics;
    private @Nullable List<HashedAlternatives> hashedOrs;
    private int steps;

    private boolean rowByRow;
    private Object subquerySettings = "";

    public Execution(StatementContext context, @Nullable Object[] parameters, int slotCount) {
        this.context = context;
        this.functions = context.functions();
        this.sharedMemory = context.memory();
        this.parameters = parameters;
        this.slots = new @Nullable Object[slotCount];
    }

    /// With the same parameters, for the statement that runs now.
    public Execution inPresentStatement() {
        return new Execution(context, parameters, slots.length);
    }

    public StatementContext context() {
        return context;
    }

    public FunctionContext functions() {
        return functions;
    }

    @Nullable Object parameter(int number) {
        return parameters[number - 1];
    }

    public @Nullable Object get(int slot) {
        return slots[slot];
    }

    public void set(int slot, @Nullable Object value) {
        slots[slot] = value;
    }

    /// See [HashedAlternatives#candidates].
    @SuppressWarnings("ReferenceEquality") // Comparing long lists would be slow.
    List<Expression> candidatesAmong(List<Expression> alternatives, boolean nullMatters) {
        if (alternatives.size() < HashedAlternatives.MIN_ALTERNATIVES) return alternatives;
        if (hashedOrs == null) hashedOrs = new ArrayList<>();
        for (HashedAlternatives each : hashedOrs)
            if (each.alternatives == alternatives) return each.candidates(this, nullMatters);
        if (hashedOrs.size() < MAX_HASHED_ORS) hashedOrs.add(new HashedAlternatives(alternatives));
        return alternatives;
    }

    /// Counts one step of work. Every loop whose length depends on the data calls this.
    public void step() {
        if (++steps % STEPS_PER_INTERRUPT_CHECK == 0) {
            functions.checkInterrupt();
            sharedMemory.chargeTransaction();
        }
    }

    /// The budget of the whole statement.
    public MemoryBudget memory() {
        if (memory == null) {
            memory = new MemoryBudget(sharedMemory, context.memoryLimitBytes());
        }
        return memory;
    }

    /// Charges the node for a computed operand, which waits for the other operands of its call, or
    /// ends that wait if the number is negative.
    void adjustOperands(long bytes) {
        operandBytes += bytes;
        sharedMemory.chargePeak(2 * operandBytes);
    }

    /// An empty share of the budget for the operator that owns `slot`. What the operator reserved
    /// the last time is released, so cursors need not be closed.
    public MemoryBudget renewMemory(int slot) {
        if (slots[slot] instanceof MemoryBudget earlier) {
            earlier.releaseAll();
            return earlier;
        }
        MemoryBudget share = memory().newShare();
        slots[slot] = share;
        return share;
    }

    /// Counts the rows of each operator from now on, for EXPLAIN ANALYZE.
    public void collectStatistics() {
        statistics = new ExecutionStatistics();
    }

    public @Nullable ExecutionStatistics statistics() {
        return statistics;
    }

    /// Those with which the innermost running subquery has begun.
    public Object subquerySettings() {
        return subquerySettings;
    }

    public void setSubquerySettings(Object settings) {
        subquerySettings = settings;
    }

    public void goRowByRow() {
        rowByRow = true;
    }

    /// Whether a function or trigger could tell if a row were computed before the last is changed.
    public boolean isRowByRow() {
        return rowByRow;
    }
}
