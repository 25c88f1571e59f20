package io.capstan.transfer.postgres;

import io.capstan.transfer.postgres.Session.Row;
import io.capstan.transfer.postgres.Step.Stage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What a migration will create at the target, in order, and the schema from which that follows.
record Plan(Skips skips, SchemaDigest schema, SourceRights rights, List<Step> steps) {
    /// Reports on the source, and fails if there is a problem. Changes neither side.
    static Plan make(Sessions sessions, SchemaDump dump, Skips given, Progress progress) {
        try (Session source = sessions.source();
                Session target = sessions.target()) {
            var report = new Report(progress);
            Skips skips = given.withPartitions(source);
            // They are read first, so that any change during the dump shows as a difference later.
            SchemaDigest schema = SchemaDigest.read(source, skips);
            SourceRights rights = SourceRights.read(source, target);
            List<SourceTable> tables = new ArrayList<>();
            List<SourceTable> skipped = new ArrayList<>();
            for (SourceTable table : SourceTable.readAll(source))
                (skips.contains(table.name()) ? skipped : tables).add(table);
            for (SourceTable table : skipped) report.staysBehind("table " + table.name());

            var checks = new SourceChecks(source, report);
            checks.checkServer(sessions, skips);
            checks.compareLocale(target, skips);
            Map<String, List<LongKeys.LongRow>> longRows = new TreeMap<>();
            for (SourceTable table : tables) {
                progress.show(() -> "checking table " + table.name());
                if (checks.checkTable(table))
                    longRows.put(table.name(), new LongKeys(source).of(table));
            }
            new Sequences(source, target, skips).check(report);

            progress.show(() -> "trying the schema in Capstan");
            List<Step> steps = new ArrayList<>(Roles.plan(source, target, skips, report));
            steps.addAll(DatabaseRights.plan(source, target, report));
            steps.addAll(DatabaseSettings.plan(source, target, report));
            steps.addAll(MaintainPrivilege.removeFrom(dump.read(skipped), report));
            steps.replaceAll(RefreshSettings.read(source, report)::applyTo);
            reportUnknownNames(given, source, skipped, steps, report);
            if (steps.removeIf(Step::isBuiltInPrivilege))
                report.staysBehind("what was granted or revoked on PostgreSQL's built-in objects");
            steps = skips.remaining(steps, report);
            steps.addAll(suspendTriggers(source, tables, skips));
            steps.sort(Comparator.comparing(Step::stage));
            var access = new AccessChecks(source, target, report);
            access.checkDefaultPrivileges();
            steps = new SchemaTrial(target, report).run(steps, longRows, access);
            report.requireNoProblems();
            progress.say(
                    "checked: "
                            + SqlText.count(SourceTable.withRows(tables).size(), "table")
                            + " can move");
            return new Plan(skips, schema, rights, steps);
        }
    }

    /// After a slip in a name, rows would move that were meant to stay.
    private static void reportUnknownNames(
            Skips given,
            Session source,
            List<SourceTable> skipped,
            List<Step> steps,
            Report report) {
        List<String> names = new ArrayList<>(source.texts("SELECT rolname FROM pg_roles"));
        names.addAll(List.of(SourceLargeObjects.NAME, SourceChecks.LOCALE_NAME));
        skipped.forEach(table -> names.add(table.name()));
        steps.forEach(step -> names.add(step.name()));
        for (String pattern : given.matchingNoneOf(names))
            report.problem(
                    Skips.option(pattern)
                            + " names nothing that would move; write it with its schema, as in public.logs, or leave it out");
    }

    /// Triggers with `ENABLE ALWAYS` or `ENABLE REPLICA` would fire for the applied changes too.
    private static List<Step> suspendTriggers(
            Session source, List<SourceTable> tables, Skips skips) {
        List<Step> steps = new ArrayList<>();
        for (Row row :
                source.query(
                        """
                        SELECT nspname || '.' || relname || ' ' || tgname, tgrelid::regclass, tgname,
                               CASE tgenabled WHEN 'A' THEN 'ALWAYS' ELSE 'REPLICA' END
                          FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid
                          JOIN pg_namespace n ON n.oid = relnamespace
                         WHERE tgenabled IN ('A', 'R') AND (NOT tgisinternal OR tgconstraint = 0)
                           AND tgrelid = ANY (%s)
                        """
                                .formatted(SourceTable.oids(SourceTable.withRows(tables))))) {
            if (skips.contains(row.text(0))) continue;
            String alter = "ALTER TABLE ONLY " + row.text(1);
            String trigger = " TRIGGER " + SqlText.identifier(row.text(2));
            steps.add(
                    new Step(
                            Stage.AFTER_COPY,
                            "trigger",
                            row.text(0),
                            alter + " DISABLE" + trigger));
            steps.add(
                    new Step(
                            Stage.AFTER_SWITCH,
                            "trigger",
                            row.text(0),
                            alter + " ENABLE " + row.text(3) + trigger));
        }
        return steps;
    }
}
