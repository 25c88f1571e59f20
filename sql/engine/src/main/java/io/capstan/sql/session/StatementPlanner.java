package io.capstan.sql.session;

import io.capstan.sql.access.LargeObjectRights;
import io.capstan.sql.binder.InlinedFunctions;
import io.capstan.sql.binder.ModificationBinder;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.VariableValues;
import io.capstan.sql.binder.Variables;
import io.capstan.sql.ddl.DdlStatements;
import io.capstan.sql.dml.DmlPlan;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.session.setting.CatalogSetting;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.syntax.AlterTables;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.MaterializedViewDdl;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.RoleStatement;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import io.capstan.sql.syntax.TuningDdl;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.transaction.AdvisoryLocks;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes the plan of any statement.
///
/// @param parameterTypes those that are known so far; null if the statement must have no parameters
/// @param values those of the parameters or variables; null for a plan that must serve any
@SuppressWarnings("ArrayRecordComponent") // Planners are never compared.
record StatementPlanner(
        EngineSession session,
        @Nullable List<SqlType> parameterTypes,
        @Nullable Variables variables,
        @Nullable Object @Nullable [] values) {
    StatementPlanner(EngineSession session, @Nullable List<SqlType> parameterTypes) {
        this(session, parameterTypes, null, null);
    }

    /// Whether the statement uses the catalog or rows. Others run without the store.
    static boolean needsStore(Statement statement) {
        return switch (statement) {
            case Query _, Dml _, Ddl _, TransactionControl.SetConstraints _ -> true;
            case Command.CopyTableTo _, Command.CreateTableAsExecute _ -> true;
            case Command.Do _, Command.Call _ -> true;
            case Command.Show show -> CatalogSetting.find(show.name()).isPresent();
            case Command.Discard discard -> discard.target() == Command.DiscardTarget.TEMP;
            case Command.Execute _, Command.Explain _, Command.DeclareCursor _ -> true;
            case Command.CopyFrom _, Command.CopyTo _, Command.Vacuum _, Command.Analyze _ -> true;
            case Command.ChangeRoles _, Command.StoreSetting _, Command.Check _ -> true;
            case Command.GrantOnLargeObjects _, Command.SetLargeObjectOwner _ -> true;
            case Command.Lock _, Command.Split _, Command.ShowRanges _ -> true;
            case TransactionControl _, Command _ -> false;
        };
    }

    /// Whether a statement that [needs the store][#needsStore] plans a query, runs a routine or
    /// locks the catalog. All others are commands that rely on the catalog from their first step.
    static boolean usesRowsOrLocksCatalog(Statement statement) {
        return switch (statement) {
            case Query _, Dml _, Ddl _, Command.CreateTableAsExecute _, Command.Discard _ -> true;
            case Command.Execute _, Command.Explain _, Command.DeclareCursor _ -> true;
            case Command.CopyFrom _, Command.CopyTo _, Command.CopyTableTo _ -> true;
            case Command.Do _, Command.Call _ -> true;
            case TransactionControl _, Command _ -> false;
        };
    }

    Plan plan(Statement statement) {
        return switch (statement) {
            case Query _, Dml _ -> rowPlan(statement);
            case Ddl ddl ->
                    given -> {
                        if (ddl instanceof TuningDdl.Cluster cluster && cluster.table() == null)
                            session.context().state().requireNoBlock("CLUSTER");
                        session.context().useVariables(new VariableValues(variables, () -> given));
                        return changeSchema(
                                ddl instanceof Ddl.CreateSchema schema
                                        ? SchemaElements.named(schema, session.context().access())
                                        : ddl);
                    };
            case TransactionControl control ->
                    _ -> StatementResult.of(new TransactionCommands(session).run(control));
            case Command command -> planCommand(command);
        };
    }

    private Plan planCommand(Command command) {
        SessionContext context = session.context();
        Cursors cursors = context.state().cursors();
        return switch (command) {
            case Command.Set set -> action("SET", () -> new SettingCommands(context).set(set));
            case Command.Reset reset ->
                    action("RESET", () -> new SettingCommands(context).reset(reset.name()));
            case Command.StoreSetting store ->
                    action(store.tag(), () -> new StoredSettingCommands(context).run(store));
            case Command.Show show -> new SettingCommands(context).show(show.name());
            case Command.Discard discard ->
                    action("DISCARD " + discard.target(), () -> discard(discard.target()));
            case Command.Prepare prepare ->
                    action("PREPARE", () -> new NamedStatements(session).prepare(prepare));
            case Command.Execute execute ->
                    new NamedStatements(session).plan(execute, plan -> plan);
            case Command.Deallocate(String name) ->
                    action(
                            name == null ? "DEALLOCATE ALL" : "DEALLOCATE",
                            () -> new NamedStatements(session).deallocate(name));
            case Command.Do block -> action("DO", () -> context.routines().runBlock(block));
            case Command.Call call -> new CallCommand(context, call, binder());
            case Command.Explain explain -> explain(explain);
            case Command.CopyFrom copy -> _ -> new CopyCommands(session).copyIn(copy);
            case Command.CopyTo copy ->
                    new CopyCommands(session)
                            .planCopyOut(rowPlan(copy.source()), copy.options(), 0);
            case Command.CopyTableTo copy -> {
                var copies = new CopyCommands(session);
                yield copies.planCopyOut(
                        rowPlan(copies.asQuery(copy).source()), copy.options(), copies.oidOf(copy));
            }
            case Command.Vacuum vacuum ->
                    action("VACUUM", () -> new VacuumCommands(context).vacuum(vacuum));
            // A commit is durable when it returns.
            case Command.Checkpoint _ ->
                    action("CHECKPOINT", context.access()::requireRightToCheckpoint);
            case Command.CreateTableAsExecute create ->
                    _ -> changeSchema(new NamedStatements(session).withQuery(create));
            case Command.Check check -> new CheckCommand(context, check);
            case Command.Split split -> new SplitCommand(context, split, binder());
            case Command.ShowRanges show -> new RangesCommand(context, show);
            case Command.Lock lock -> action("LOCK TABLE", new LockCommand(context, lock)::run);
            case Command.Analyze analyze ->
                    action("ANALYZE", () -> new VacuumCommands(context).analyze(analyze));
            case Command.DeclareCursor declare -> new DeclareCommand(context, declare, binder());
            case Command.Fetch fetch ->
                    new Plan.Described(
                            fetch.move()
                                    ? Optional.empty()
                                    : Optional.of(cursors.columns(fetch.cursor())),
                            Optional.empty(),
                            _ -> cursors.fetch(fetch));
            case Command.CloseCursor(String name) ->
                    action(
                            name == null ? "CLOSE CURSOR ALL" : "CLOSE CURSOR",
                            () -> cursors.close(name));
            case Command.Listen(String channel) ->
                    action("LISTEN", () -> new NotificationCommands(context).listen(channel));
            case Command.Unlisten(String channel) ->
                    action("UNLISTEN", () -> new NotificationCommands(context).unlisten(channel));
            case Command.Notify(String channel, String payload) ->
                    action(
                            "NOTIFY",
                            () -> new NotificationCommands(context).send(channel, payload));
            case Command.ChangeRoles(RoleStatement change) ->
                    action(change.command(), () -> new RoleCommands(context).run(change));
            case Command.GrantOnLargeObjects grant ->
                    onLargeObjects(
                            grant.change().command(),
                            rights -> rights.run(grant, context.settings()::notice));
            case Command.SetLargeObjectOwner set ->
                    onLargeObjects(
                            "ALTER LARGE OBJECT",
                            rights -> rights.run(set, context.settings()::notice));
            case Command.Unsupported(String feature, int position) ->
                    throw SqlException.unsupported(feature).at(position);
        };
    }

    private Plan onLargeObjects(String tag, Consumer<LargeObjectRights> change) {
        SessionContext context = session.context();
        return action(
                tag,
                () -> {
                    context.requireReadWrite(tag);
                    change.accept(new LargeObjectRights(context.largeObjects(), context.access()));
                });
    }

    private static Plan action(String tag, Runnable action) {
        return _ -> {
            action.run();
            return StatementResult.of(tag);
        };
    }

    private RowPlan rowPlan(Statement statement) {
        return new RowPlan(statement, binder(), session.context());
    }

    private StatementBinder binder() {
        return newBinder().forRunning(values, this::bodyToInline);
    }

    /// A read of the past checks each call against today's catalog. Inside a standard body, the
    /// names of the session are not at hand.
    private Optional<InlinedFunctions.Body> bodyToInline(int oid) {
        SessionContext context = session.context();
        context.deadline().requireThread();
        if (context.transaction().readsThePast() || context.routines().standardBodyOid() != 0)
            return Optional.empty();
        CatalogNamespace names = context.names();
        return names.catalog()
                .object(RoutineDefinition.class, oid)
                .map(routine ->
                        new InlinedFunctions.Body(
                                routine,
                                routine.body().language() == RoutineDefinition.Language.STANDARD
                                        ? names.forBody(oid)
                                        : names));
    }

    private StatementBinder newBinder() {
        SessionContext context = session.context();
        ModificationBinder nested = DmlPlan.binder(context);
        return parameterTypes == null
                ? StatementBinder.withoutParameters(context.names(), nested)
                        .withVariables(variables)
                : new StatementBinder(
                        context.names(),
                        parameterTypes.stream()
                                .map(context.names().catalog().types()::current)
                                .toList(),
                        nested);
    }

    private StatementResult changeSchema(Ddl ddl) {
        SessionContext context = session.context();
        context.requireReadWrite(DdlStatements.command(ddl));
        // PolicyAlteration decides by the table.
        if (!(ddl instanceof Ddl.AlterTable || ddl instanceof AlterTables)
                && !DdlStatements.isTransactional(ddl, context.database().store().protocols()))
            context.state().requireNoBlock(DdlStatements.command(ddl));
        if (ImplicitBlock.dropsDatabase(ddl)
                && context.state().implicitBlock().hasLaterStatements()
                && !context.access().hasEarlierRules())
            throw TransactionState.refusalInBlock("DROP DATABASE");
        String tag = DdlStatements.run(ddl, context, context.access(), context.settings()::notice);
        if (Revocations.include(ddl)) context.state().noteRevocation();
        context.state().cursors().requireRowsInPlace(context.transaction().catalog(), tag);
        if (ddl instanceof Ddl.CreateSchema schema) new SchemaElements(session, schema).run();
        return StatementResult.of(tag);
    }

    private Plan explain(Command.Explain explain) {
        var explanation = new ExplainCommand(session.context(), explain.options());
        Statement statement = explain.statement();
        if (statement instanceof Command.Execute execute)
            return new NamedStatements(session).plan(execute, explanation::of);
        if (statement instanceof Command.DeclareCursor declare) statement = declare.query();
        if (statement instanceof MaterializedViewDdl.Create create) statement = create.table();
        if (statement instanceof Ddl.CreateTableAs create && explanation.showsOnlyThePlan())
            statement = create.query();
        if (statement instanceof Query || statement instanceof Dml)
            return explanation.of(rowPlan(statement));
        throw SqlException.unsupported("EXPLAIN of this kind of statement");
    }

    private void discard(Command.DiscardTarget target) {
        SessionContext context = session.context();
        switch (target) {
            case ALL -> {
                context.state().requireNoBlock("DISCARD ALL");
                context.settings().set(Setting.SESSION_AUTHORIZATION.sqlName(), null, false);
                context.settings().resetAll();
                context.state().cursors().close(null);
                new NotificationCommands(context).unlisten(null);
                context.state().advisoryLocks().unlockAll(AdvisoryLocks.Scope.SESSION);
                context.sequences().forget();
                session.preparedStatements().clear();
                session.sharedPlans().forgetAll();
                context.database().temporary().discard();
                if (context.state().started() == null)
                    context.database().temporary().commit(context.statement().committedCatalog());
            }
            case SEQUENCES -> context.sequences().forget();
            case TEMP -> context.database().temporary().discard();
            // Planning a prepared statement again would give the same plan.
            case PLANS -> session.sharedPlans().forgetAll();
        }
    }
}
