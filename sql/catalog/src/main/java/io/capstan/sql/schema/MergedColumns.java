package io.capstan.sql.schema;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The numbers of the columns that a table's options `counters`, `sets`, `hash_by` and `tied` name.
public record MergedColumns(
        List<Integer> counters, List<Integer> sets, List<Integer> hashed, List<Integer> tied) {
    public static final String HASH_BY = "hash_by";
    public static final String TIED = "tied";
    private static final String COUNTERS = "counters";
    private static final String SETS = "sets";
    private static final Pattern NAME = Pattern.compile("\"((?:[^\"]|\"\")++)\"|[^,\\s]+");

    /// Whether only a table that merges by column has it.
    public static boolean isOption(String name) {
        return namesColumns(name) || name.equals(UpdateRule.OPTION);
    }

    public static boolean namesColumns(String name) {
        return name.equals(COUNTERS)
                || name.equals(SETS)
                || name.equals(HASH_BY)
                || name.equals(TIED);
    }

    /// Fails if an option names a column that the table lacks.
    public static MergedColumns of(TableDefinition table) {
        return new MergedColumns(
                numbers(table, COUNTERS), numbers(table, SETS), hashedIn(table), tiedIn(table));
    }

    public static List<Integer> hashedIn(TableDefinition table) {
        return table.hasCells() ? numbers(table, HASH_BY) : List.of();
    }

    public static List<Integer> tiedIn(TableDefinition table) {
        return numbers(table, TIED);
    }

    public boolean contains(int column) {
        return counters.contains(column) || sets.contains(column);
    }

    /// The table with options that call these columns by their present names.
    public TableDefinition namedIn(TableDefinition table) {
        TableStorage storage = table.storage();
        List<String> options = new ArrayList<>();
        for (String option : storage.options()) {
            String name = option.split("=", 2)[0];
            String columns =
                    names(
                            table,
                            switch (name) {
                                case COUNTERS -> counters;
                                case SETS -> sets;
                                case TIED -> tied;
                                default -> hashed;
                            });
            if (!namesColumns(name)) options.add(option);
            else if (!columns.isEmpty()) options.add(name + "=" + columns);
        }
        return table.withStorage(new TableStorage(storage.keyspace(), storage.id(), options));
    }

    private static String names(TableDefinition table, List<Integer> numbers) {
        return numbers.stream()
                .filter(number -> table.position(number) >= 0)
                .map(number -> Identifiers.quote(table.column(number).name()))
                .collect(Collectors.joining(","));
    }

    private static List<Integer> numbers(TableDefinition table, String option) {
        for (String text : table.storage().options())
            if (text.startsWith(option) && text.startsWith("=", option.length()))
                return NAME.matcher(text.substring(option.length() + 1))
                        .results()
                        .map(name ->
                                name.group(1) == null
                                        ? Identifiers.fold(name.group())
                                        : name.group(1).replace("\"\"", "\""))
                        .map(name -> number(table, name, option))
                        .distinct()
                        .toList();
        return List.of();
    }

    private static int number(TableDefinition table, String name, String option) {
        return table.column(name)
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.UNDEFINED_COLUMN,
                                "column \"%s\" named in %s does not exist",
                                name,
                                option))
                .number();
    }
}
