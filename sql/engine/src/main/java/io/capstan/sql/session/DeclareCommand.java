package io.capstan.sql.session;

import io.capstan.sql.binder.CursorQuery;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.CursorOptions;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The plan of DECLARE.
final class DeclareCommand implements Plan {
    private final SessionContext context;
    private final Command.DeclareCursor declare;
    private final CursorQuery query;
    private final RowPlan plan;

    DeclareCommand(SessionContext context, Command.DeclareCursor declare, StatementBinder binder) {
        this.context = context;
        this.declare = declare;
        query = binder.cursorQuery(declare.query());
        plan = new RowPlan(query.plan(), binder, context);
        if (declare.query().with() != null
                && declare.query().with().tables().stream()
                        .anyMatch(table -> table.statement() instanceof Dml))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "DECLARE CURSOR must not contain data-modifying statements in WITH");
        if (declare.options().held()) refuseLocking("CURSOR WITH HOLD", "Holdable");
        if (declare.options().scroll() == CursorOptions.Scroll.SCROLL)
            refuseLocking("SCROLL CURSOR", "Scrollable");
    }

    private void refuseLocking(String syntax, String adjective) {
        List<Query.Locking> locking = declare.query().locking();
        if (locking.isEmpty()) return;
        throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "DECLARE %s ... FOR %s is not supported",
                        syntax,
                        locking.getFirst().strength().name().replace('_', ' '))
                .withDetail(adjective + " cursors must be READ ONLY.");
    }

    @Override
    public Optional<RowPlan> rowPlan() {
        return Optional.of(plan);
    }

    @Override
    public StatementResult run(@Nullable Object[] parameters) {
        if (!declare.options().held()
                && !context.state().isInBlock()
                && !context.state().implicitBlock().isOpen()
                && !context.routines().isRunning())
            throw TransactionCommands.needsBlock("DECLARE CURSOR");
        open(parameters);
        return StatementResult.of("DECLARE CURSOR");
    }

    void open(@Nullable Object[] parameters) {
        if (declare.options().held()) context.requireUnrestricted("create a cursor WITH HOLD");
        Cursors cursors = context.state().cursors();
        cursors.requireRoomFor(declare.name());
        StatementResult rows =
                declare.options().held()
                        ? plan.runAsCursor(parameters, 0)
                        : new FetchedRows(context, plan).open(parameters, 0);
        if (declare.options().held()) cursors.hold(rows, context.memoryLimitBytes());
        context.statement().forbidRepetition();
        cursors.declare(
                new DeclaredCursor(declare, plan.columns().orElseThrow(), rows, query, context));
    }
}
