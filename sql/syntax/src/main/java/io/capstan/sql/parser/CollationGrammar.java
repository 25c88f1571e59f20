package io.capstan.sql.parser;

import io.capstan.sql.syntax.CollationDdl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import java.util.List;

/// CREATE COLLATION and ALTER COLLATION.
final class CollationGrammar {
    private CollationGrammar() {}

    static Statement create(Tokens in) {
        in.expect("collation");
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        QualifiedName name = NameGrammar.qualified(in);
        if (in.accept("from"))
            return new CollationDdl.CreateCollation(
                    name, ifNotExists, List.of(), NameGrammar.qualified(in));
        return new CollationDdl.CreateCollation(
                name, ifNotExists, OptionGrammar.assignments(in), null);
    }

    /// After the collation's name.
    static Statement alter(Tokens in, QualifiedName name) {
        in.expect("refresh", "version");
        return new CollationDdl.RefreshVersion(name);
    }
}
