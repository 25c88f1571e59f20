package io.capstan.transfer.postgres;

import java.util.List;

/// Plans the settings that are stored for the database, and for roles within it. They come after
/// the switch, so that a timeout or a read-only default does not stop the migration.
final class DatabaseSettings {
    static final String KIND = "the setting";

    /// A search path is stored as a list of names, which must not be quoted as one.
    private static final String STATEMENTS =
            """
            SELECT name || coalesce(' of ' || rolname, ''),
                   format('ALTER %s %I SET %s = %s', coalesce('ROLE ' || quote_ident(rolname) || ' IN DATABASE', 'DATABASE'),
                          target, name, CASE WHEN name <> 'search_path' THEN quote_literal(value)
                                             WHEN value IN ('', '""') THEN quote_literal('') ELSE value END)
              FROM names, pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole, unnest(setconfig) setting,
                   split_part(setting, '=', 1) name, substr(setting, length(name) + 2) value
             WHERE setdatabase = (SELECT oid FROM pg_database WHERE datname = current_database()) ORDER BY 1
            """;

    private DatabaseSettings() {}

    /// A target with other tables keeps its settings, on which their users rely.
    static List<Step> plan(Session source, Session target, Report report) {
        String database = target.texts("SELECT current_database()").getFirst();
        List<Step> steps =
                source
                        .query(
                                "WITH names (target) AS (SELECT "
                                        + SqlText.literal(database)
                                        + ") "
                                        + STATEMENTS)
                        .stream()
                        .map(row ->
                                new Step(Step.Stage.AFTER_SWITCH, KIND, row.text(0), row.text(1)))
                        .toList();
        if (!target.holds(DatabaseRights.HAS_TABLES)) return steps;
        steps.forEach(
                step -> report.note(step.label() + " does not move: the target has other tables"));
        return List.of();
    }
}
