package io.capstan.sql.session;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TransactionControl;
import java.util.ArrayList;
import java.util.List;

/// BEGIN, COMMIT, ROLLBACK, savepoints, and the modes of transactions and constraints.
final class TransactionCommands {
    private final EngineSession session;
    private final TransactionState state;
    private final Settings settings;

    TransactionCommands(EngineSession session) {
        this.session = session;
        this.state = session.context().state();
        this.settings = session.context().settings();
    }

    /// Returns the command tag.
    String run(TransactionControl control) {
        SessionEvent event = SessionEvent.of(control);
        SessionEvent.Response response = state.responseTo(event);
        return switch (control) {
            case TransactionControl.Begin begin -> begin(begin, response);
            case TransactionControl.Commit commit ->
                    end(response != SessionEvent.Response.ROLL_BACK, commit.chain(), response);
            case TransactionControl.Rollback rollback -> end(false, rollback.chain(), response);
            case TransactionControl.Savepoint(String name) ->
                    inBlock(event, "SAVEPOINT", "SAVEPOINT", () -> state.savepoint(name));
            case TransactionControl.Release(String name) ->
                    inBlock(event, "RELEASE SAVEPOINT", "RELEASE", () -> state.release(name));
            case TransactionControl.RollbackTo(String name) ->
                    inBlock(
                            event,
                            "ROLLBACK TO SAVEPOINT",
                            "ROLLBACK",
                            () -> state.rollbackTo(name));
            case TransactionControl.SetConstraints set -> setConstraints(set);
            case TransactionControl.SetTransaction set -> {
                warnOutsideBlock(session.context(), "SET TRANSACTION");
                setModes("transaction_", set.modes());
                yield "SET";
            }
            case TransactionControl.SetSnapshot(String identifier) ->
                    SharedSnapshots.use(identifier, session.context());
            case TransactionControl.SetSessionCharacteristics set -> {
                setModes("default_transaction_", set.modes());
                yield "SET";
            }
        };
    }

    private String begin(TransactionControl.Begin begin, SessionEvent.Response response) {
        if (response == SessionEvent.Response.WARN_AND_RUN)
            settings.notice(
                    Notice.warning(
                            SqlState.ACTIVE_SQL_TRANSACTION,
                            "there is already a transaction in progress"));
        setModes("transaction_", begin.modes());
        state.follow(SessionEvent.BEGIN);
        return begin.startTransaction() ? "START TRANSACTION" : "BEGIN";
    }

    private String end(boolean commit, boolean chain, SessionEvent.Response response) {
        String tag = commit ? "COMMIT" : "ROLLBACK";
        if (response == SessionEvent.Response.WARN_AND_RUN) {
            if (chain) throw needsBlock(tag + " AND CHAIN");
            settings.notice(
                    Notice.warning(
                            SqlState.NO_ACTIVE_SQL_TRANSACTION,
                            "there is no transaction in progress"));
        }
        if (!commit) state.forgetModesOfSavepoints();
        String isolation = settings.get(Setting.TRANSACTION_ISOLATION);
        String readOnly = settings.get(Setting.TRANSACTION_READ_ONLY);
        if (commit) session.runner().commit();
        else state.rollback();
        if (chain) {
            state.follow(SessionEvent.BEGIN);
            settings.set(Setting.TRANSACTION_ISOLATION.sqlName(), isolation, true);
            settings.set(Setting.TRANSACTION_READ_ONLY.sqlName(), readOnly, true);
        }
        return tag;
    }

    private void setModes(String prefix, TransactionControl.Modes modes) {
        if (modes.isolation() != null)
            settings.set(prefix + "isolation", modes.isolation().name().replace('_', ' '), false);
        if (modes.readOnly() != null)
            settings.set(prefix + "read_only", modes.readOnly().toString(), false);
        if (modes.deferrable() != null)
            settings.set(prefix + "deferrable", modes.deferrable().toString(), false);
        if (modes.systemTime() == null) return;
        if (prefix.startsWith("default"))
            throw SqlException.unsupported("AS OF SYSTEM TIME for a whole session");
        PastReads.beginTransaction(modes.systemTime(), session.context());
    }

    private String setConstraints(TransactionControl.SetConstraints set) {
        warnOutsideBlock(session.context(), "SET CONSTRAINTS");

        List<Integer> oids =
                set.names().stream()
                        .flatMap(name -> constraintsNamed(name, set.deferred()).stream())
                        .toList();
        state.deferredChecks().setMode(oids, set.deferred(), session.context());
        return "SET CONSTRAINTS";
    }

    private List<Integer> constraintsNamed(QualifiedName name, boolean deferred) {
        SqlCatalog catalog = session.context().names().catalog();
        List<String> schemas =
                name.schema() == null
                        ? session.context().names().relationSearchPath()
                        : List.of(name.schema());
        List<Integer> oids = new ArrayList<>();
        for (TableDefinition table : catalog.tables()) {
            Integer oid = table.constraintOids().get(name.name());
            if (oid == null || !schemas.contains(catalog.schema(table.schemaOid()).name()))
                continue;
            boolean deferrable =
                    table.foreignKeys().stream()
                            .anyMatch(key ->
                                    key.oid() == oid
                                            && key.timing() != ForeignKey.Timing.NOT_DEFERRABLE);
            deferrable |=
                    table.indexes().stream()
                            .anyMatch(
                                    index -> index.constraintOid() == oid && index.isDeferrable());
            if (deferred && !deferrable)
                throw SqlErrors.of(
                        SqlState.WRONG_OBJECT_TYPE,
                        "constraint \"%s\" is not deferrable",
                        name.name());
            oids.add(oid);
        }
        for (TriggerDefinition trigger : catalog.objects(TriggerDefinition.class)) {
            TriggerDefinition.Constraint constraint = trigger.constraint();
            if (constraint == null
                    || !trigger.name().equals(name.name())
                    || !schemas.contains(
                            catalog.schema(catalog.table(trigger.relationOid()).schemaOid())
                                    .name())) continue;
            if (deferred && !constraint.deferrable())
                throw SqlErrors.of(
                        SqlState.WRONG_OBJECT_TYPE,
                        "constraint \"%s\" is not deferrable",
                        name.name());
            oids.add(constraint.oid());
        }
        if (oids.isEmpty())
            throw SqlErrors.of(
                    SqlState.UNDEFINED_OBJECT, "constraint \"%s\" does not exist", name.name());
        return oids;
    }

    private String inBlock(SessionEvent event, String command, String tag, Runnable action) {
        if (state.responseTo(event) == SessionEvent.Response.REFUSE) throw needsBlock(command);
        action.run();
        state.follow(event);
        return tag;
    }

    static void warnOutsideBlock(SessionContext context, String command) {
        if (context.state().isInBlock() || context.state().implicitBlock().isOpen()) return;
        SqlException problem = needsBlock(command);
        context.settings().notice(Notice.warning(problem.state(), problem.getMessage()));
    }

    static SqlException needsBlock(String command) {
        return new SqlException(
                SqlState.NO_ACTIVE_SQL_TRANSACTION,
                command + " can only be used in transaction blocks");
    }
}
