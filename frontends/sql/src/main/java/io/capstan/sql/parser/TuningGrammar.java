package io.capstan.sql.parser;

import io.capstan.sql.syntax.AlterAction;
import org.jspecify.annotations.Nullable;

/// The actions of ALTER TABLE that concern PostgreSQL's machinery rather than the schema: storage
/// options, statistics, clustering and triggers. Each method returns null, and reads nothing, at
/// any other action.
final class TuningGrammar {
    private static final AlterAction NO_EFFECT = new AlterAction.WithoutEffect(null, null);

    private TuningGrammar() {}

    /// `SET (...)` or `RESET (...)`.
    static @Nullable AlterAction options(Tokens in) {
        if (!in.following().syntax().equals("(")) return null;
        if (in.accept("set")) return new AlterAction.SetOptions(OptionGrammar.assignments(in));
        if (in.accept("reset")) return new AlterAction.ResetOptions(OptionGrammar.assignments(in));
        return null;
    }

    static @Nullable AlterAction ofTable(Tokens in) {
        if (in.accept("enable", "trigger")) return triggers(in, true);
        if (in.accept("disable", "trigger")) return triggers(in, false);
        if (in.accept("cluster", "on"))
            return new AlterAction.WithoutEffect(null, NameGrammar.name(in));
        if (in.accept("set", "without")) {
            in.expectAny("cluster", "oids");
            return NO_EFFECT;
        }
        if (in.accept("disable", "row")) {
            in.expect("level", "security");
            return NO_EFFECT;
        }
        return in.accept("set", "logged") ? NO_EFFECT : options(in);
    }

    static @Nullable AlterAction ofColumn(Tokens in, String column) {
        if (in.accept("set", "statistics")) {
            in.acceptAny("-", "+");
            LiteralGrammar.unsignedInt(in);
        } else if (in.accept("set", "storage")) {
            word(in, "plain|external|extended|main");
        } else if (in.accept("set", "compression")) {
            word(in, "default|pglz|lz4");
        } else if (options(in) == null) {
            return null;
        }
        return new AlterAction.WithoutEffect(column, null);
    }

    /// A table has no triggers of the user's.
    private static AlterAction triggers(Tokens in, boolean enabled) {
        if (in.accept("user")) return NO_EFFECT;
        return new AlterAction.SwitchTriggers(
                in.accept("all") ? null : NameGrammar.name(in), enabled);
    }

    private static void word(Tokens in, String choices) {
        in.nextIf(in.current().isLabel() && in.current().value().matches(choices));
    }
}
