package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl.ObjectKind;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;

/// SPLIT AT and SHOW RANGES, which PostgreSQL lacks. They are spelled as in CockroachDB.
final class ShardGrammar {
    private ShardGrammar() {}

    static boolean atSplit(Tokens in, ObjectKind kind) {
        return (kind == ObjectKind.TABLE || kind == ObjectKind.INDEX) && in.at("split", "at");
    }

    static Statement split(Tokens in, ObjectKind kind, QualifiedName name) {
        in.expect("split", "at");
        return new Command.Split(kind, name, QueryGrammar.query(in));
    }

    static Statement ranges(Tokens in) {
        in.expect("ranges", "from");
        return in.expectAny("table", "index").equals("table")
                ? new Command.ShowRanges(ObjectKind.TABLE, NameGrammar.qualified(in))
                : new Command.ShowRanges(ObjectKind.INDEX, NameGrammar.qualified(in));
    }
}
