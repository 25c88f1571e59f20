package io.capstan.sql.advice;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Divides the options for a schema among its tables. Those that name columns, such as `counters`,
/// name them as `table.column`.
public final class SchemaOptions {
    private static final String NAME = "\"(?:[^\"]|\"\")++\"|[^\\s,.\"]++";
    private static final Pattern COLUMN =
            Pattern.compile("\\G\\s*(" + NAME + ")\\.(" + NAME + ")\\s*(?:,|$)");

    private SchemaOptions() {}

    /// Takes and returns options as `name=value`, by the names of the tables.
    public static Map<String, List<String>> divide(
            List<String> options, List<TableDefinition> tables) {
        Map<String, List<String>> byTable = new TreeMap<>();
        tables.forEach(table -> byTable.put(table.name(), new ArrayList<>()));
        for (String option : options) {
            String[] parts = option.split("=", 2);
            if (!MergedColumns.namesColumns(parts[0]))
                byTable.values().forEach(own -> own.add(option));
            else
                columnsByTable(parts[0], parts[1])
                        .forEach((table, columns) -> {
                            List<String> own = byTable.get(table);
                            if (own == null)
                                throw SqlErrors.of(
                                        SqlState.UNDEFINED_TABLE,
                                        "table \"%s\" named in %s is not in the schema",
                                        table,
                                        parts[0]);
                            own.add(parts[0] + "=" + columns);
                        });
        }
        return byTable;
    }

    private static Map<String, String> columnsByTable(String option, String list) {
        Map<String, String> columns = new TreeMap<>();
        Matcher column = COLUMN.matcher(list);
        for (int end = 0; end < list.length(); end = column.end()) {
            if (!column.find())
                throw SqlErrors.of(
                                SqlState.INVALID_PARAMETER_VALUE,
                                "for a schema, %s must name each column with its table",
                                option)
                        .withHint("Write " + option + " = 'posts.likes, users.karma'.");
            String table = column.group(1);
            columns.merge(
                    table.startsWith("\"")
                            ? table.substring(1, table.length() - 1).replace("\"\"", "\"")
                            : Identifiers.fold(table),
                    column.group(2),
                    (first, second) -> first + "," + second);
        }
        return columns;
    }
}
