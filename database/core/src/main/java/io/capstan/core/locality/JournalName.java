package io.capstan.core.locality;

import io.capstan.core.Internal;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of the table in which one side keeps the tentative commits of one SQL database. The
/// table's placement says which node or region that side is.
///
/// The name lies outside those of the database, so that its backups and its cleaner need no
/// journal, and so no absent side.
///
/// @param slot tells the sides of a database apart, and chooses their gaps in its sequences
@Internal
public record JournalName(String database, int slot) {
    /// A database cannot have more sides, because each needs gaps of its own.
    public static final int MAX_SIDES = 7;

    public static final String PREFIX = "sql..journal_";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "(\\d)_(.+)");

    public static boolean isOne(String table) {
        return table.startsWith(PREFIX);
    }

    /// Empty for any other table.
    public static Optional<JournalName> of(String table) {
        if (!isOne(table)) return Optional.empty();
        Matcher name = NAME.matcher(table);
        return name.matches()
                ? Optional.of(new JournalName(name.group(2), Integer.parseInt(name.group(1))))
                : Optional.empty();
    }

    public String table() {
        return PREFIX + slot + "_" + database;
    }

    /// Whether the table holds rows of the journal's database.
    public boolean covers(String table) {
        return (table + ".").startsWith(mainTable() + ".");
    }

    /// The table that has the database's catalog.
    public String mainTable() {
        return "sql." + database;
    }

    /// For whoever would discard the journal of this side.
    public String advice(String side) {
        return "it may hold tentative commits of the SQL database '"
                + database
                + "'; first run there: SELECT capstan_remove_side('"
                + side
                + "')";
    }

    /// The name of the side that has a journal with this placement: `n3`, or `region=eu`.
    public static String sideOf(Placement placement) {
        return placement.nodes().isEmpty()
                ? placement.placesText()
                : String.join(",", placement.nodes().values());
    }
}
