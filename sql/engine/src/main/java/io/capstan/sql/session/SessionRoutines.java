package io.capstan.sql.session;

import io.capstan.core.request.Outcome;
import io.capstan.sql.binder.StandardBody;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.Variables;
import io.capstan.sql.dml.DmlPlan;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.RoutineCalls;
import io.capstan.sql.function.TriggerCall;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.plpgsql.Program;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.routine.EmbeddedStatement;
import io.capstan.sql.routine.Frame;
import io.capstan.sql.routine.ResultSet;
import io.capstan.sql.routine.RoutineLanguages;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.Specialization;
import io.capstan.sql.routine.SqlBody;
import io.capstan.sql.routine.TextQuery;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RoutineOptions;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Calls the routines of one session, and gives their bodies what they need of it.
///
/// A trigger can run on the event loop, as a part of a [ShortRun], while it only computes and
/// [inserts rows][HeldInserts]. It then reads nothing, so its statement may stay optimistic. All
/// else needs a thread.
final class SessionRoutines implements RoutineCalls, RoutineSession {
    /// No statement can name a savepoint so.
    private static final String SUBTRANSACTION = "";

    /// A recursion notices a cancel request or its deadline after at most this many calls.
    private static final int CALLS_PER_INTERRUPT_CHECK = 64;

    /// They depend on the order of calls, but have no effect.
    private static final List<String> SEQUENCE_READERS = List.of("currval", "lastval");

    private final EngineSession session;
    private final SessionContext context;
    private int settingClauses;
    private final NestedStatements statements;
    private final HeldInserts held;
    private final CompiledRoutines compiled = new CompiledRoutines(this::releaseVariants);
    private final StackGuard stack = new StackGuard();
    private final List<Runnable> beforeEnd = new ArrayList<>();
    private final List<Frame> frames = new ArrayList<>();

    /// The running calls that rule out COMMIT: all but DO and plain procedures in PL/pgSQL.
    private int atomicCalls;

    private int subtransactions;
    private int standardBodyOid;
    private int calls;
    private int cursorNumber;
    private @Nullable CatalogNamespace names;
    private Settings.@Nullable Snapshot settingsOfNames;
    private @Nullable StatementMemory budgetOwner;
    private @Nullable MemoryBudget budget;

    SessionRoutines(EngineSession session) {
        this.session = session;
        this.context = session.context();
        this.held = new HeldInserts(context);
        this.statements = new NestedStatements(session, held);
    }

    /// The innermost running routine, if it has a SQL-standard body; else 0.
    int standardBodyOid() {
        return standardBodyOid;
    }

    /// Whether the running routine cannot end the transaction.
    boolean isAtomic() {
        return atomicCalls > 0 || context.state().isInBlock();
    }

    boolean isRunning() {
        return !frames.isEmpty();
    }

    boolean isRunningOrStarting() {
        return isRunning() || settingClauses > 0;
    }

    /// No rollback undoes `setval` or an advisory lock, and other sessions can wait for them. So
    /// the rows that may still fail are written first. A routine sees to that when it needs to.
    void beforeCall(FunctionDefinition function) {
        if (function.isBatchable() || SEQUENCE_READERS.contains(function.name())) return;
        held.write();
        if (!(function.body() instanceof UserRoutine.Body)) context.statement().releaseHeldRows();
    }

    @Override
    public void requireThread() {
        context.deadline().requireThread();
    }

    @Override
    public @Nullable Object call(int oid, Arguments arguments) {
        return call(oid, arguments, null);
    }

    @Override
    public Iterator<? extends @Nullable Object> rows(int oid, Arguments arguments) {
        var results = new ResultSet(memory());
        var _ = call(oid, arguments, results);
        return results;
    }

    private @Nullable Object call(int oid, Arguments arguments, @Nullable ResultSet results) {
        context.access().requireExecute(oid);
        if (!context.transaction().readsThePast()) return invoke(oid, arguments, results);
        boolean byPolicy =
                arguments.call().definition().body() instanceof UserRoutine.Body body
                        && body.identity().isOfPresent();
        try {
            return context.statement()
                    .today()
                    .<@Nullable Object>call(oid, byPolicy, () -> invoke(oid, arguments, results));
        } finally {
            names = null;
        }
    }

    private @Nullable Object invoke(int oid, Arguments arguments, @Nullable ResultSet results) {
        ResolvedCall call = arguments.call();
        if (frames.isEmpty()) held.forgetPlans();
        return this.<@Nullable Object>run(
                oid,
                () ->
                        held.<@Nullable Object>writeAfter(() ->
                                compiled.get(oid, call.argumentTypes(), call.resultType(), 0, this)
                                        .body()
                                        .call(this, arguments.all(), results)));
    }

    @Override
    public @Nullable RecordValue callTrigger(int oid, TriggerCall call) {
        context.access().requireCurrent(oid);
        return this.<@Nullable RecordValue>run(
                oid,
                () ->
                        ((Program)
                                        compiled.get(
                                                        oid,
                                                        List.of(),
                                                        SqlType.of(TypeKind.TRIGGER),
                                                        call.trigger().tableOid(),
                                                        this)
                                                .body())
                                .fire(this, call));
    }

    @Override
    public void callTriggers(Runnable calls) {
        if (frames.isEmpty()) held.forgetPlans();
        var _ =
                held.writeAfter(() -> {
                    calls.run();
                    return calls;
                });
    }

    @Override
    public List<SqlType> query(String sql, Consumer<@Nullable Object[]> rows) {
        beforeCall();
        StatementResult enclosing = context.state().cursors().suspendRunning();
        atomicCalls++;
        try {
            return new TextQuery(this).run(sql, rows);
        } finally {
            atomicCalls--;
            context.state().cursors().setRunning(enclosing);
        }
    }

    void runBlock(Command.Do block) {
        if (RoutineLanguages.find(block.language()) != RoutineDefinition.Language.PLPGSQL)
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "language \"%s\" does not support inline code execution",
                    block.language());
        beforeCall();
        context.settings().requireStandardStrings(block.body());
        RoutineDefinition definition = RoutineDefinition.ofBlock(block.body());
        if (frames.isEmpty()) held.forgetPlans();
        var program =
                new Program(
                        new Specialization(definition, List.of(), SqlType.VOID, definition.name()),
                        this);
        try {
            var _ =
                    held.<@Nullable Object>writeAfter(
                            () -> program.call(this, new Object[0], null));
        } finally {
            releaseVariants();
        }
    }

    /// Some bodies are gone. The others plan their variants again.
    private void releaseVariants() {
        context.accounting().variants().releaseIf(EmbeddedStatement.class::isInstance);
    }

    /// The transaction may have switched to a newer catalog.
    void forgetNames() {
        names = null;
    }

    private void beforeCall() {
        context.requireEvaluation("a routine");
        names = null;
        if (frames.isEmpty()) context.statement().beforeRoutine();
    }

    private <T extends @Nullable Object> T run(int oid, Supplier<T> body) {
        beforeCall();
        RoutineDefinition routine = CompiledRoutines.definition(oid, names());
        context.settings().requireStandardStrings(routine.body().text());
        RoutineOptions options = routine.options();
        if (options.isSecurityDefiner() || !options.settings().isEmpty()) {
            requireThread();
            // The checks of earlier rows must not run with the routine's rights or settings.
            context.statement().releaseHeldRows();
        }
        boolean mayCommit =
                routine.isProcedure()
                        && routine.body().language() == RoutineDefinition.Language.PLPGSQL
                        && options.settings().isEmpty()
                        && !options.isSecurityDefiner();
        StatementResult enclosing = context.state().cursors().suspendRunning();
        if (!mayCommit) atomicCalls++;
        int outer = standardBodyOid;
        setStandardBody(routine.body().language() == RoutineDefinition.Language.STANDARD ? oid : 0);
        try {
            Supplier<T> whole =
                    options.settings().isEmpty()
                            ? body
                            : () -> withSettings(options.settings(), body);
            return options.isSecurityDefiner() ? asOwner(oid, whole) : whole.get();
        } catch (StackOverflowError _) {
            throw StackGuard.exceeded();
        } finally {
            setStandardBody(outer);
            if (!mayCommit) atomicCalls--;
            context.state().cursors().setRunning(enclosing);
        }
    }

    /// The rows that earlier triggers have inserted are still the caller's.
    void runAsOwnerOf(int oid, Runnable work) {
        held.write();
        context.statement().releaseHeldRows();
        var _ =
                asOwner(
                        oid,
                        () -> {
                            work.run();
                            return oid;
                        });
    }

    private void setStandardBody(int oid) {
        if (oid != standardBodyOid) names = null;
        standardBodyOid = oid;
    }

    /// The owner may use other schemas of the search path.
    private <T extends @Nullable Object> T asOwner(int oid, Supplier<T> body) {
        names = null;
        try {
            return context.access().asOwnerOf(oid, body);
        } finally {
            names = null;
        }
    }

    /// What the body changes with a plain SET outlasts the call.
    private <T extends @Nullable Object> T withSettings(
            List<String> assignments, Supplier<T> body) {
        Settings settings = context.settings();
        Settings.Snapshot before = settings.snapshot();
        settingClauses++;
        try {
            for (String assignment : assignments) {
                int equals = assignment.indexOf('=');
                settings.set(
                        assignment.substring(0, equals), assignment.substring(equals + 1), true);
            }
            return body.get();
        } finally {
            settingClauses--;
            settings.endLocalValues(before);
        }
    }

    @Override
    public List<Integer> validate(int oid) {
        names = null;
        RoutineDefinition definition = CompiledRoutines.definition(oid, names());
        boolean isStandard = definition.body().language() == RoutineDefinition.Language.STANDARD;
        if (!isStandard && !context.isEnabled("check_function_bodies")) return List.of();
        Set<Integer> used = new LinkedHashSet<>();
        var _ =
                withSettings(
                        isStandard ? List.of() : definition.options().settings(),
                        () -> {
                            if (CompiledRoutines.compile(
                                                    Specialization.forValidation(
                                                            definition, names()),
                                                    this)
                                            instanceof SqlBody body
                                    && !definition.isPolymorphic())
                                body.validate(
                                        this,
                                        (statement, variables) ->
                                                columns(statement, variables, used));
                            return used;
                        });
        return isStandard ? List.copyOf(used) : List.of();
    }

    @Override
    public void requireReachable(List<Integer> routineOids) {
        context.access().requireReachable(routineOids);
    }

    @Override
    public String assignment(String name, List<String> values) {
        String value =
                values.isEmpty()
                        ? context.settings().get(name)
                        : SettingCommands.value(new Command.Set(name, values, false));
        if (name.equalsIgnoreCase(Setting.STANDARD_STRINGS.sqlName()))
            Settings.requireStorable(name, value);
        String assignment = Settings.canonicalName(name) + "=" + value;
        return withSettings(List.of(assignment), () -> assignment);
    }

    private @Nullable SqlType columns(Statement statement, Variables variables, Set<Integer> used) {
        if (!(statement instanceof Query
                || statement instanceof Dml
                || statement instanceof Command.Call)) return null;
        StatementBinder binder =
                StatementBinder.withoutParameters(names(), DmlPlan.binder(context))
                        .withVariables(variables);
        SqlType row = null;
        try {
            if (statement instanceof Command.Call call) {
                var _ = new CallCommand(context, call, binder);
            } else
                row =
                        new RowPlan(statement, binder, context)
                                .columns()
                                .map(NestedStatements::rowType)
                                .orElse(null);
        } catch (SqlException error) {
            // A dump creates routines before the indexes that their ON CONFLICT needs.
            if (error.reason() != SqlException.Reason.NO_ARBITER) throw error;
            binder = StandardBody.binder(names()).withVariables(variables);
            List<SqlType.Field> fields =
                    StandardBody.columnsOf(statement, binder).stream()
                            .map(column -> new SqlType.Field(column.name(), column.type()))
                            .toList();
            if (!fields.isEmpty()) row = SqlType.record(fields);
        }
        requireReachable(binder.namedRoutines());
        binder.namedRelations().forEach(relation -> used.add(relation.oid()));
        if (statement instanceof Dml dml)
            names().find(dml.table().name()).ifPresent(table -> used.add(table.oid()));
        used.addAll(binder.usedObjects());
        return row;
    }

    /// Each expression asks, so the answer is kept until a statement or a setting may have changed
    /// it.
    @SuppressWarnings("ReferenceEquality")
    @Override
    public CatalogNamespace names() {
        if (names == null || settingsOfNames != context.settings().snapshot()) {
            settingsOfNames = context.settings().snapshot();
            names = context.names();
        }
        return names;
    }

    @Override
    public StatementContext context() {
        return context;
    }

    @Override
    public MemoryBudget memory() {
        if (budget == null || !context.memory().equals(budgetOwner)) {
            budgetOwner = context.memory();
            budget = new MemoryBudget(budgetOwner, context.memoryLimitBytes());
        }
        return budget;
    }

    @Override
    public Frame frame() {
        return frames.getLast();
    }

    @Override
    public void enter(Frame frame) {
        stack.requireRoom(frames.size());
        if (++calls % CALLS_PER_INTERRUPT_CHECK == 0) context.deadline().check();
        frames.add(frame);
    }

    @Override
    public void leave() {
        frames.removeLast();
    }

    @Override
    public String callStack() {
        List<String> lines = new ArrayList<>();
        for (Frame frame : frames.reversed()) frame.describe(lines);
        return String.join("\n", lines);
    }

    @Override
    public List<Statement> parse(String text) {
        return context.accounting()
                .parseNested(
                        context.settings().withStandardStrings(text), context.settings()::notice);
    }

    @Override
    public Outcome run(
            EmbeddedStatement statement,
            Frame frame,
            long maxRows,
            @Nullable List<@Nullable Object[]> rows) {
        Outcome outcome = subtransactions == 0 ? statements.hold(statement, frame) : null;
        if (outcome != null) return outcome;
        try {
            return statements.run(statement, frame, maxRows, rows);
        } finally {
            names = null;
        }
    }

    /// A conflict is not caught: the store may have ended the transaction, and a repetition may
    /// succeed.
    @Override
    public @Nullable SqlException inSubtransaction(Runnable work) {
        TransactionState state = context.state();
        held.write();
        if (frame().isReadOnly()) context.statement().releaseHeldRows();
        else context.statement().publishWrites();
        // Outside the block, so that a handler for query_canceled cannot keep a loop running.
        context.deadline().check();
        state.savepoint(SUBTRANSACTION);
        subtransactions++;
        SqlException caught = null;
        try {
            work.run();
        } catch (SqlException error) {
            caught = error;
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.LOCK_NOT_AVAILABLE) throw failure;
            caught = (SqlException) StoreErrors.translate(failure, context.database());
        } finally {
            subtransactions--;
            names = null;
            if (caught != null) held.forgetPlans();
            endSubtransaction(caught);
        }
        return caught;
    }

    private void endSubtransaction(@Nullable SqlException caught) {
        try {
            context.state().endSubtransaction(SUBTRANSACTION, caught != null);
        } catch (KvException failure) {
            // A cancelled wait for a leader has ended the whole transaction.
            throw caught != null && caught.state() == SqlState.QUERY_CANCELED ? caught : failure;
        }
    }

    @Override
    public void endTransaction(boolean commit, boolean chain) {
        TransactionState state = context.state();
        if (isAtomic() || state.implicitBlock().forbidsEnd(commit, context.access()))
            throw new SqlException(
                    SqlState.INVALID_TRANSACTION_TERMINATION, "invalid transaction termination");
        if (subtransactions > 0)
            throw SqlErrors.of(
                    SqlState.INVALID_TRANSACTION_TERMINATION,
                    "cannot %s while a subtransaction is active",
                    commit ? "commit" : "roll back");
        List.copyOf(beforeEnd).forEach(Runnable::run);
        held.write();
        held.forgetPlans();
        Settings settings = context.settings();
        String isolation = settings.get(Setting.TRANSACTION_ISOLATION);
        String readOnly = settings.get(Setting.TRANSACTION_READ_ONLY);
        if (commit) session.runner().commitWithinStatement();
        else state.rollback();
        context.statement().forbidRepetition();
        names = null;
        if (chain) {
            settings.set(Setting.TRANSACTION_ISOLATION.sqlName(), isolation, true);
            settings.set(Setting.TRANSACTION_READ_ONLY.sqlName(), readOnly, true);
        }
        var _ = state.start(StatementRunner.Mode.ONE_OF_SEVERAL).beginStatement(false);
        context.transaction().allowRestart(false);
    }

    @Override
    public Runnable beforeTransactionEnds(Runnable work) {
        beforeEnd.add(work);
        return () -> beforeEnd.remove(work);
    }

    @Override
    public void notice(Notice notice) {
        held.write();
        if (context.statement().notices().isFull()) context.statement().forbidRepetition();
        if (context.statement().notices().isNew(notice)) context.settings().notice(notice);
    }

    @Override
    public @Nullable String setting(String name) {
        return context.settings().find(name).orElse(null);
    }

    @Override
    public boolean hasCursor(String name) {
        return context.state().cursors().isDeclared(name);
    }

    @Override
    public String unusedCursorName() {
        String name;
        do name = "<unnamed portal " + ++cursorNumber + ">";
        while (hasCursor(name));
        return name;
    }

    @Override
    public PreparedQuery preparedQuery(Command.Execute execute) {
        return new NamedStatements(session).query(execute);
    }
}
