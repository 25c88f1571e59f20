package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// CHECK, which PostgreSQL lacks, and REINDEX.
final class RepairGrammar {
    private RepairGrammar() {}

    static Statement check(Tokens in) {
        if (!List.of("database", "table", "(").contains(in.following().syntax()))
            throw in.syntaxError();
        in.expect("check");
        boolean verbose = verbose(in, "CHECK");
        if (in.accept("database")) return new Command.Check(List.of(), verbose);
        in.expect("table");
        return new Command.Check(in.list(NameGrammar::qualified), verbose);
    }

    static Statement reindex(Tokens in) {
        in.expect("reindex");
        boolean verbose = verbose(in, "REINDEX");
        in.refuseAny("REINDEX", "system");
        String word = in.expectAny("index", "table", "schema", "database");
        var kind = Ddl.ObjectKind.valueOf(word.toUpperCase(Locale.ROOT));
        in.refuseAny("REINDEX", "concurrently");
        int position = in.position();
        if (kind == Ddl.ObjectKind.INDEX || kind == Ddl.ObjectKind.TABLE)
            return new Ddl.Reindex(kind, NameGrammar.qualified(in), verbose);
        String name =
                kind == Ddl.ObjectKind.DATABASE && in.atStatementEnd() ? "" : NameGrammar.name(in);
        return new Ddl.Reindex(kind, new QualifiedName(null, null, name, position), verbose);
    }

    private static boolean verbose(Tokens in, String command) {
        boolean verbose = false;
        for (Option option : in.optionalList(OptionGrammar::utilityOption)) {
            if (!option.name().equals("verbose"))
                throw new UnsupportedSyntaxException(
                        command + " " + option.name().toUpperCase(Locale.ROOT), option.position());
            verbose =
                    !List.of("false", "off", "0")
                            .contains(Objects.requireNonNullElse(option.value(), "on"));
        }
        return verbose;
    }
}
