package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// SET and RESET within ALTER DATABASE and ALTER ROLE.
final class StoredSettingGrammar {
    private StoredSettingGrammar() {}

    /// At the role's name.
    static boolean isAtRole(Tokens in) {
        return List.of("set", "reset", "in").contains(in.following().syntax());
    }

    static Statement ofRole(Tokens in) {
        String role;
        if (in.accept("all")) role = null;
        else if (in.acceptAny("current_user", "current_role", "session_user")) role = "";
        else role = NameGrammar.name(in);
        String database = in.acceptPhrase("in", "database") ? NameGrammar.name(in) : null;
        return change(in, "ALTER ROLE", role, database);
    }

    /// After the database's name.
    static Statement ofDatabase(Tokens in, String database) {
        if (in.at("set", "tablespace")) throw in.unsupported("ALTER DATABASE ... SET TABLESPACE");
        return change(in, "ALTER DATABASE", null, database);
    }

    private static Statement change(
            Tokens in, String tag, @Nullable String role, @Nullable String database) {
        if (in.at("reset"))
            return new Command.StoreSetting(
                    tag, role, database, (Command) SettingGrammar.reset(in), false);
        in.expect("set");
        if (SettingGrammar.atAssignment(in)) {
            String name = SettingGrammar.name(in);
            boolean fromCurrent = in.acceptPhrase("from", "current");
            var set =
                    new Command.Set(
                            name, fromCurrent ? List.of() : SettingGrammar.values(in), false);
            return new Command.StoreSetting(tag, role, database, set, fromCurrent);
        }
        if (in.at("transaction") || in.at("session", "characteristics"))
            throw in.unsupported(tag + " ... SET TRANSACTION");
        var set = (Command) SettingGrammar.specialForm(in, false);
        return new Command.StoreSetting(tag, role, database, set, false);
    }
}
