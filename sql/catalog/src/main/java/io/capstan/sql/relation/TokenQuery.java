package io.capstan.sql.relation;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// The index entries that lead to the rows which may satisfy a condition. They may be those of
/// several indexes of one table.
public sealed interface TokenQuery {
    /// The index cannot narrow the search.
    TokenQuery EVERY_ROW = new AllOf(List.of());

    TokenQuery NO_ROW = new Entries(List.of());

    /// The rows that have an entry whose key begins with one of the prefixes.
    record Entries(List<Bytes> keyPrefixes) implements TokenQuery {}

    /// The intersection.
    record AllOf(List<TokenQuery> parts) implements TokenQuery {}

    /// The union.
    record AnyOf(List<TokenQuery> parts) implements TokenQuery {}

    static TokenQuery allOf(List<TokenQuery> queries) {
        var parts = new LinkedHashSet<TokenQuery>();
        for (TokenQuery query : queries) {
            if (query.equals(NO_ROW)) return NO_ROW;
            parts.addAll(query instanceof AllOf all ? all.parts() : List.of(query));
        }
        return parts.size() == 1 ? parts.getFirst() : new AllOf(List.copyOf(parts));
    }

    /// Joins all plain entries, so that one scan reads them.
    static TokenQuery anyOf(List<TokenQuery> queries) {
        var prefixes = new ArrayList<Bytes>();
        var parts = new ArrayList<TokenQuery>();
        for (TokenQuery query : queries) {
            if (query.equals(EVERY_ROW)) return EVERY_ROW;
            for (TokenQuery part : query instanceof AnyOf any ? any.parts() : List.of(query)) {
                if (part instanceof Entries entries) prefixes.addAll(entries.keyPrefixes());
                else parts.add(part);
            }
        }
        if (!prefixes.isEmpty() || parts.isEmpty()) parts.add(new Entries(prefixes));
        return parts.size() == 1 ? parts.getFirst() : new AnyOf(parts);
    }
}
