package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// SET, RESET and SHOW.
final class SettingGrammar {
    private SettingGrammar() {}

    static Statement set(Tokens in) {
        in.expect("set");
        if (!atAssignment(in) && in.accept("constraints")) {
            List<QualifiedName> names =
                    in.accept("all") ? List.of() : in.list(NameGrammar::qualified);
            return new TransactionControl.SetConstraints(
                    names, in.expectAny("deferred", "immediate").equals("deferred"));
        }
        boolean local = false;
        if (!atAssignment(in)
                && !in.at("session", "characteristics")
                && !in.at("session", "authorization")) {
            local = !in.accept("session") && in.accept("local");
        }
        return atAssignment(in) ? assignment(in, local) : specialForm(in, local);
    }

    static Statement reset(Tokens in) {
        in.expect("reset");
        return new Command.Reset(nameOrAll(in));
    }

    static Statement show(Tokens in) {
        in.expect("show");
        if (in.at("ranges", "from")) return ShardGrammar.ranges(in);
        return new Command.Show(nameOrAll(in));
    }

    /// Whether the current word is a setting's name, even if it is also a keyword.
    static boolean atAssignment(Tokens in) {
        return List.of("=", "to", ".", "from").contains(in.following().syntax());
    }

    private static Statement assignment(Tokens in, boolean local) {
        String name = name(in);
        in.refuse("from", "SET ... FROM CURRENT");
        return new Command.Set(name, values(in), local);
    }

    static List<String> values(Tokens in) {
        in.expectAny("=", "to");
        return in.accept("default") ? List.of() : in.list(LiteralGrammar::settingValue);
    }

    static Statement specialForm(Tokens in, boolean local) {
        in.refuseAny("SET", "catalog", "xml");
        if (in.accept("transaction")) {
            if (in.accept("snapshot"))
                return new TransactionControl.SetSnapshot(LiteralGrammar.string(in));
            return new TransactionControl.SetTransaction(TransactionGrammar.modes(in));
        }
        if (in.accept("session", "characteristics")) {
            in.expect("as", "transaction");
            return new TransactionControl.SetSessionCharacteristics(TransactionGrammar.modes(in));
        }
        if (in.accept("session", "authorization")) {
            return new Command.Set(
                    "session_authorization", in.accept("default") ? List.of() : role(in), local);
        }
        if (in.accept("role")) {
            return new Command.Set("role", role(in), local);
        }
        if (in.accept("time", "zone")) {
            return new Command.Set("timezone", timeZone(in), local);
        }
        if (in.accept("schema")) {
            return new Command.Set("search_path", List.of(LiteralGrammar.string(in)), local);
        }
        if (in.accept("names")) {
            boolean reset = in.accept("default") || in.atStatementEnd();
            return new Command.Set(
                    "client_encoding",
                    reset ? List.of() : List.of(LiteralGrammar.string(in)),
                    local);
        }
        return assignment(in, local);
    }

    private static List<String> role(Tokens in) {
        return List.of(in.nextIf(in.at(Token.Kind.STRING) || in.current().isNonReserved()).value());
    }

    private static List<String> timeZone(Tokens in) {
        if (in.accept("interval")) {
            return List.of(offsetZone(in));
        }
        if (in.acceptAny("default", "local")) {
            return List.of();
        }
        if (in.current().keyword() != null) {
            throw in.syntaxError();
        }
        return List.of(LiteralGrammar.settingValue(in));
    }

    /// `'+05:30' HOUR TO MINUTE` as a POSIX zone, which counts westwards.
    private static String offsetZone(Tokens in) {
        if (!in.current().value().matches("[+-]\\d\\d:\\d\\d")) {
            throw in.unsupported("SET TIME ZONE INTERVAL other than '+HH:MM'");
        }
        String offset = LiteralGrammar.string(in).replace(":00", "");
        in.acceptPhrase("hour", "to", "minute");
        return "<" + offset + ">" + (offset.startsWith("-") ? "+" : "-") + offset.substring(1);
    }

    private static @Nullable String nameOrAll(Tokens in) {
        if (in.accept("time", "zone")) {
            return "timezone";
        }
        if (in.accept("session", "authorization")) {
            return "session_authorization";
        }
        if (in.accept("transaction", "isolation")) {
            in.expect("level");
            return "transaction_isolation";
        }
        return in.accept("all") ? null : name(in);
    }

    static String name(Tokens in) {
        return String.join(".", in.listAfter(NameGrammar.name(in), ".", NameGrammar::name));
    }
}
