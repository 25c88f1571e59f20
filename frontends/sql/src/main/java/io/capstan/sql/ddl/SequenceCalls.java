package io.capstan.sql.ddl;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.syntax.QualifiedName;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The calls of `nextval` in column defaults, as in `'I-' || nextval('invoice')`. Within a larger
/// expression the sequence is stored by its full name, so that no search path matters and the call
/// can be found again.
record SequenceCalls(SchemaEdit edit) {
    /// Cannot match inside a string constant, where the quotes would be doubled.
    private static final Pattern CALL =
            Pattern.compile("nextval\\('((?:[^']++|'')++)'::regclass\\)");

    StoredExpression qualify(StoredExpression stored) {
        return new StoredExpression(
                CALL.matcher(stored.sql())
                        .replaceAll(call -> Matcher.quoteReplacement(qualify(call))),
                stored.columns());
    }

    private String qualify(MatchResult call) {
        QualifiedName name = Parser.parseQualifiedName(call.group(1).replace("''", "'"));
        return edit.find(name).orElse(null) instanceof SequenceDefinition sequence
                ? callOf(sequence, edit.catalog())
                : call.group();
    }

    boolean calls(ColumnDefault.Value value, SequenceDefinition sequence) {
        return value.sequenceOid() == sequence.oid()
                || value.expression().sql().contains(callOf(sequence, edit.catalogOfStorage()));
    }

    /// The default with the names that its sequences have after the statement's renames.
    ColumnDefault withCurrentNames(ColumnDefault.Value value) {
        SqlCatalog now = edit.catalog();
        if (value.sequenceOid() != 0)
            return TableExpressions.nextValueOf(now.sequence(value.sequenceOid()), now);
        String sql = value.expression().sql();
        if (!CALL.matcher(sql).find()) return value;
        SqlCatalog before = edit.catalogOfStorage();
        for (SequenceDefinition old : before.sequences())
            sql = sql.replace(callOf(old, before), callOf(now.sequence(old.oid()), now));
        return new ColumnDefault.Value(new StoredExpression(sql, List.of()), 0);
    }

    private static String callOf(SequenceDefinition sequence, SqlCatalog catalog) {
        String name =
                Identifiers.quote(catalog.schema(sequence.schemaOid()).name())
                        + "."
                        + Identifiers.quote(sequence.name());
        return "nextval(" + Identifiers.quoteLiteral(name) + "::regclass)";
    }
}
