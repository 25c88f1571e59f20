package io.capstan.sql.schema;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The form in which a dump carries a table's policy: a constraint that is always true.
///
/// ```sql
/// CONSTRAINT capstan_policy CHECK (('replicas=5; replication=paxos'::text IS NOT NULL)) NO INHERIT
/// ```
///
/// PostgreSQL would refuse the options in `WITH`. It keeps this constraint and dumps it again, and
/// CREATE TABLE here turns it back into options. A comment could do the same, but would change the
/// user's own, arrive after the table exists, and be lost with `--no-comments`.
public final class PolicyConstraint {
    public static final String NAME = "capstan_policy";

    private static final String SEPARATOR = "; ";
    private static final Pattern CONDITION =
            Pattern.compile("\\(?'((?:[^']|'')++)'::text IS NOT NULL\\)?");

    private PolicyConstraint() {}

    /// The catalog as a dump sees it.
    public static SqlCatalog inPlaceOfOptions(SqlCatalog catalog) {
        return catalog.withAll(
                catalog.tablesWithPolicy().stream()
                        .map(PolicyConstraint::inPlaceOfOptions)
                        .toList());
    }

    private static TableDefinition inPlaceOfOptions(TableDefinition table) {
        TableStorage storage = table.storage();
        if (storage.options().isEmpty()) return table;
        String text = String.join(SEPARATOR, storage.options()).replace("'", "''");
        var condition = new StoredExpression("('" + text + "'::text IS NOT NULL)", List.of());
        // Storage ids and oids come from one counter, so no object has this one.
        int oid = storage.id();
        return table.withStorage(new TableStorage(storage.keyspace(), storage.id(), List.of()))
                .with(new CheckConstraint(oid, NAME, condition, true))
                .with(oid, PartTraits.NONE.withNoInherit(true));
    }

    /// The options, as `name=value`, that a condition stands for. Empty if it has another form.
    public static List<String> options(String condition) {
        Matcher matcher = CONDITION.matcher(condition);
        if (!matcher.matches()) return List.of();
        List<String> options = List.of(matcher.group(1).replace("''", "'").split(SEPARATOR, -1));
        return options.stream().allMatch(option -> option.contains("=")) ? options : List.of();
    }
}
