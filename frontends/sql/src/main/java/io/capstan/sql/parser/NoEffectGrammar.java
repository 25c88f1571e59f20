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

    static Statement createExtension(Tokens in) {
        ObjectGrammar.ifNotExists(in);
        String reason = extension(in, "CREATE");
        in.accept("with");
        if (in.accept("schema")) {
            NameGrammar.name(in);
        }
        in.refuseAny("CREATE EXTENSION ...", "version", "cascade");
        return new Command.WithoutEffect("CREATE EXTENSION", reason);
    }

    static Statement commentOnExtension(Tokens in) {
        extension(in, "COMMENT ON");
        ObjectGrammar.commentText(in);
        return new Command.WithoutEffect("COMMENT", "extensions are not stored");
    }

    /// Schemas name these out of habit, or for something that is built in.
    private static String extension(Tokens in, String verb) {
        String reason =
                switch (in.current().value()) {
                    case "pgcrypto" ->
                            "gen_random_uuid() is built in, and the rest of pgcrypto is not"
                                    + " supported";
                    case "uuid-ossp" ->
                            "uuid_generate_v4() is built in, and the rest of uuid-ossp is not"
                                    + " supported";
                    case "pg_stat_statements" -> "the view pg_stat_statements is built in";
                    case "plpgsql" -> "functions and DO are not supported";
                    default -> throw in.unsupported(verb + " EXTENSION");
                };
        NameGrammar.name(in);
        return reason;
    }
}
