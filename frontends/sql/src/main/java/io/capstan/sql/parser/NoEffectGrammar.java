package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Statement;

/// The statements that become a [Command.WithoutEffect]. Each method starts after the words that
/// identify its statement.
final class NoEffectGrammar {
    private NoEffectGrammar() {}

    static Statement owner(Tokens in, Ddl.ObjectKind kind) {
        in.nextIf(
                in.current().isNonReserved()
                        || in.atAny("current_user", "current_role", "session_user"));
        in.refuse(",", "OWNER TO together with other changes");
        return new Command.WithoutEffect("ALTER " + kind, "objects have no owners");
    }
}
