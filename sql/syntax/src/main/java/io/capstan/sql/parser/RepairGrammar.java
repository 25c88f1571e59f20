package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// CHECK, which PostgreSQL lacks, and REINDEX.
final class RepairGrammar {
    private RepairGrammar() {}

    static Statement check(Tokens in) {
        if (!List.of("database", "table", "(").contains(in.following().syntax()))
            throw in.syntaxError();
        in.expect("check");
        boolean verbose = switchedOn(in, "CHECK", List.of("verbose")).contains("verbose");
        if (in.accept("database")) return new Command.Check(List.of(), verbose);
        in.expect("table");
        return new Command.Check(in.list(NameGrammar::qualified), verbose);
    }

    static Statement reindex(Tokens in) {
        in.expect("reindex");
        Set<String> options = switchedOn(in, "REINDEX", List.of("verbose", "concurrently"));
        boolean verbose = options.contains("verbose");
        in.refuseAny("REINDEX", "system");
        String word = in.expectAny("index", "table", "schema", "database");
        var kind = Ddl.ObjectKind.valueOf(word.toUpperCase(Locale.ROOT));
        boolean concurrently = in.accept("concurrently") || options.contains("concurrently");
        int position = in.position();
        if (kind == Ddl.ObjectKind.INDEX || kind == Ddl.ObjectKind.TABLE)
            return new Ddl.Reindex(kind, NameGrammar.qualified(in), verbose, concurrently);
        String name =
                kind == Ddl.ObjectKind.DATABASE && in.atStatementEnd() ? "" : NameGrammar.name(in);
        return new Ddl.Reindex(
                kind, new QualifiedName(null, null, name, position), verbose, concurrently);
    }

    private static Set<String> switchedOn(Tokens in, String command, List<String> known) {
        Set<String> on = new TreeSet<>();
        for (Option option : in.optionalList(OptionGrammar::utilityOption)) {
            if (!known.contains(option.name()))
                throw new UnsupportedSyntaxException(
                        command + " " + option.name().toUpperCase(Locale.ROOT), option.position());
            if (List.of("false", "off", "0")
                    .contains(Objects.requireNonNullElse(option.value(), "on")))
                on.remove(option.name());
            else on.add(option.name());
        }
        return on;
    }
}
