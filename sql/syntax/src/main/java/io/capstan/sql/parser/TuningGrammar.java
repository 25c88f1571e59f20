package io.capstan.sql.parser;

import io.capstan.sql.syntax.AlterAction;
import org.jspecify.annotations.Nullable;

/// The actions of ALTER TABLE that concern PostgreSQL's machinery rather than the schema: storage
/// options, statistics, clustering and triggers. Each method returns null, and reads nothing, at
/// any other action.
final class TuningGrammar {
    private static final AlterAction NO_EFFECT = new AlterAction.WithoutEffect();

    private TuningGrammar() {}

    /// `SET (...)` or `RESET (...)`.
    static @Nullable AlterAction options(Tokens in) {
        if (!in.following().syntax().equals("(")) return null;
        if (in.accept("set")) return new AlterAction.SetOptions(OptionGrammar.assignments(in));
        if (in.accept("reset")) return new AlterAction.ResetOptions(OptionGrammar.assignments(in));
        return null;
    }

    static @Nullable AlterAction ofTable(Tokens in) {
        AlterAction triggers = TriggerGrammar.switchAction(in);
        if (triggers != null) return triggers;
        if (in.accept("cluster", "on")) return new AlterAction.ClusterOn(NameGrammar.name(in));
        if (in.accept("set", "without"))
            return in.expectAny("cluster", "oids").equals("oids")
                    ? NO_EFFECT
                    : new AlterAction.ClusterOn(null);
        if (in.acceptPhrase("replica", "identity")) return replicaIdentity(in);
        if (in.accept("set", "tablespace")) {
            TableGrammar.defaultTablespace(in);
            return NO_EFFECT;
        }
        if (in.accept("set", "access")) {
            in.expect("method");
            TableGrammar.heap(in);
            return NO_EFFECT;
        }
        if (in.accept("disable", "row")) {
            in.expect("level", "security");
            return NO_EFFECT;
        }
        AlterAction logging = logging(in);
        return logging != null ? logging : options(in);
    }

    static @Nullable AlterAction logging(Tokens in) {
        if (in.accept("set", "logged")) return new AlterAction.SetLogged(true);
        return in.accept("set", "unlogged") ? new AlterAction.SetLogged(false) : null;
    }

    private static AlterAction replicaIdentity(Tokens in) {
        if (in.acceptPhrase("using", "index"))
            return new AlterAction.ReplicaIdentity('i', NameGrammar.name(in));
        return new AlterAction.ReplicaIdentity(
                in.expectAny("default", "full", "nothing").charAt(0), null);
    }

    static @Nullable AlterAction ofColumn(Tokens in, String column) {
        if (in.accept("set", "statistics"))
            return new AlterAction.TuneColumn(
                    column, "statistics", Long.toString(LiteralGrammar.signedLong(in)));
        if (in.accept("set", "storage"))
            return new AlterAction.TuneColumn(column, "storage", NameGrammar.name(in));
        if (in.accept("set", "compression"))
            return new AlterAction.TuneColumn(column, "compression", NameGrammar.label(in));
        AlterAction options = options(in);
        if (options instanceof AlterAction.SetOptions set)
            return new AlterAction.ColumnOptions(column, set.options(), false);
        return options instanceof AlterAction.ResetOptions reset
                ? new AlterAction.ColumnOptions(column, reset.options(), true)
                : null;
    }
}
