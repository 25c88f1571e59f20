package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Finds the entries that may rely on others, directly or not. Stored expressions have only names,
/// so every entry counts whose printed record has the name or the oid. That can be too many.
final class PossibleUsers {
    private static final Pattern COMPONENT_NAME = Pattern.compile("(?<=\\[|, )\\w+=");

    /// Without leading underscores, which name an array type.
    private static final Pattern WORD = Pattern.compile("[a-z0-9]\\w*");

    private PossibleUsers() {}

    /// Returns their oids.
    static Set<Integer> of(List<CatalogEntry> used, SqlCatalog catalog) {
        Map<Integer, Set<String>> mentions = new TreeMap<>();
        for (CatalogEntry entry : catalog.entries())
            mentions.put(
                    entry.oid(),
                    words(
                            COMPONENT_NAME.matcher(entry.toString()).replaceAll("")
                                    + CatalogEdits.referencesOf(entry, catalog)));
        Set<Integer> users = new TreeSet<>();
        var pending = new ArrayDeque<>(used);
        while (!pending.isEmpty()) {
            CatalogEntry next = pending.remove();
            String oid = Integer.toString(next.oid());
            String name = nameOf(next);
            Set<String> nameWords = words(name);
            mentions.forEach((user, words) -> {
                if ((words.contains(oid) || (!name.isEmpty() && words.containsAll(nameWords)))
                        && users.add(user)) pending.add(catalog.entry(user).orElseThrow());
            });
        }
        return users;
    }

    private static String nameOf(CatalogEntry entry) {
        return switch (entry) {
            case SchemaDefinition schema -> schema.name();
            case RelationDefinition relation -> relation.name();
            case SchemaObject object when object.schemaOid() != 0 -> object.name();
            default -> "";
        };
    }

    private static Set<String> words(String text) {
        Set<String> words = new TreeSet<>();
        WORD.matcher(text.toLowerCase(Locale.ROOT))
                .results()
                .forEach(word -> words.add(word.group()));
        return words;
    }
}
