package io.capstan.sql.ddl;

import io.capstan.sql.ddl.compat.EarlierStorageOptions;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Sets and resets the [StorageOption]s of tables and indexes. Most have no effect, but the catalog
/// keeps them: tools that compare a schema with their model would otherwise set them again and
/// again.
record StorageOptions(SchemaEdit edit) {
    /// Whether a table's option is one of PostgreSQL's, and so no part of its policy.
    static boolean includes(Option option) {
        return option.name().contains(".")
                || option.name().equals(StorageOption.OIDS)
                || StorageOption.ofTable(option.name()).isPresent();
    }

    /// The options that are left for the table's policy.
    static List<Option> others(List<Option> written) {
        return written.stream().filter(option -> !includes(option)).toList();
    }

    /// Leaves out the options that [#others] returns.
    void setOnTable(int oid, List<Option> written) {
        List<Option> own = written.stream().filter(StorageOptions::includes).toList();
        requireDistinct(own);
        own.forEach(option -> StorageOption.checkForTable(option.name(), value(option)));
        // In PostgreSQL `toast.*` belong to another relation, and `oids` is not kept.
        List<Option> kept =
                own.stream()
                        .filter(option -> StorageOption.ofTable(option.name()).isPresent())
                        .toList();
        removeFromDefinition(oid, kept);
        replace(oid, kept, kept);
        for (Option option : kept)
            if (edit.catalog().entry(oid).orElse(null) instanceof TableDefinition table)
                new PartitionChoices(edit).follow(table, option.name(), value(option));
    }

    void setOnIndex(int oid, IndexMethod method, List<Option> written) {
        requireDistinct(written);
        written.forEach(
                option -> StorageOption.checkForIndex(method, option.name(), value(option)));
        replace(oid, written, written);
    }

    void setOnView(int oid, List<Option> written) {
        requireDistinct(written);
        written.forEach(option -> StorageOption.checkForView(option.name(), value(option)));
        replace(oid, written, written);
    }

    /// As in PostgreSQL, a name that was never set is no error.
    void reset(int oid, List<Option> written) {
        if (written.stream().anyMatch(option -> option.value() != null))
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "RESET must not include values for parameters");
        // Only a conversion may remove counters and sets, because their cells have another form.
        removeFromDefinition(
                oid,
                written.stream().filter(option -> !MergedColumns.isOption(option.name())).toList());
        replace(oid, written, List.of());
    }

    private void replace(int oid, List<Option> removed, List<Option> added) {
        List<String> options =
                new ArrayList<>(
                        without(ObjectProperty.STORAGE_OPTIONS.of(edit.catalog(), oid), removed));
        added.forEach(option -> options.add(option.name() + "=" + value(option)));
        new Comments(edit).set(ObjectProperty.STORAGE_OPTIONS, oid, options);
    }

    private void removeFromDefinition(int oid, List<Option> removed) {
        edit.catalog()
                .entry(oid)
                .flatMap(entry ->
                        EarlierStorageOptions.trimmed(entry, stored -> without(stored, removed)))
                .ifPresent(edit::put);
    }

    private static List<String> without(List<String> options, List<Option> removed) {
        return options.stream()
                .filter(text ->
                        removed.stream().noneMatch(option -> text.startsWith(option.name() + "=")))
                .toList();
    }

    private static void requireDistinct(List<Option> written) {
        Set<String> names = new TreeSet<>();
        for (Option option : written) if (!names.add(option.name())) throw repeated(option.name());
    }

    static SqlException repeated(String name) {
        return SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "parameter \"%s\" specified more than once",
                name);
    }

    private static String value(Option option) {
        return Objects.requireNonNullElse(option.value(), "true").strip();
    }
}
