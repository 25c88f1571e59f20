package io.capstan.sql.ddl;

import io.capstan.core.Bytes;
import io.capstan.sql.parser.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Names constraints, indexes and sequences as PostgreSQL does, because migrations rely on names
/// such as `orders_customer_id_fkey`.
final class GeneratedNames {

    private GeneratedNames() {}

    /// `table_columns_suffix`, shortened to fit, and numbered if that name is taken.
    static String choose(
            String table, List<String> columns, String suffix, Predicate<String> taken) {
        for (int number = 0; ; number++) {
            String name =
                    fit(table, String.join("_", columns), number == 0 ? suffix : suffix + number);
            if (!taken.test(name)) return name;
        }
    }

    /// The labels of an index's columns, with a number after each repeated one.
    static List<String> distinct(List<String> labels) {
        List<String> names = new ArrayList<>();
        for (String label : labels) {
            String name = label;
            for (int number = 1; names.contains(name); number++) name = label + number;
            names.add(name);
        }
        return names;
    }

    private static String fit(String table, String columns, String suffix) {
        String first = table;
        String second = columns;
        int room = Identifiers.MAX_BYTES - suffix.length() - (columns.isEmpty() ? 1 : 2);
        while (bytes(first) + bytes(second) > room) {
            if (bytes(first) > bytes(second)) first = withoutLastCharacter(first);
            else second = withoutLastCharacter(second);
        }
        return first + (second.isEmpty() ? "" : "_" + second) + "_" + suffix;
    }

    private static int bytes(String text) {
        return Bytes.utf8(text).length();
    }

    private static String withoutLastCharacter(String text) {
        return text.substring(0, text.offsetByCodePoints(text.length(), -1));
    }
}
