package io.capstan.transfer.postgres;

import static io.capstan.transfer.postgres.SqlText.commas;
import static io.capstan.transfer.postgres.SqlText.literal;

import io.capstan.transfer.postgres.Session.Row;
import io.capstan.transfer.postgres.Step.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// How far a migration is, in the target's schema `capstan_migration`.
///
/// Invariants
/// 1. Work commits in one transaction with its entry here, so it takes effect exactly once.
/// 2. Only the latest run of the command can commit.
/// 3. A copied table has exactly the source's transactions whose commit records begin before the
///    later of two WAL positions: that of its snapshot, and that of the migration.
final class Checkpoint {
    /// Another run of the command has taken the migration over, or has ended it.
    static final class TakenOver extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final int FORMAT = 1;
    private static final int ROWS_PER_INSERT = 100;
    private static final String TABLES =
            """
            CREATE SCHEMA capstan_migration;
            CREATE TABLE capstan_migration.state
              (format int PRIMARY KEY, id text, run text, skips text[], lsn bigint);
            CREATE TABLE capstan_migration.definitions (name text, hash text);
            CREATE TABLE capstan_migration.rights (revocation text, granting text);
            CREATE TABLE capstan_migration.steps
              (number int PRIMARY KEY, stage text, kind text, name text, statements text);
            CREATE TABLE capstan_migration.copies (source_oid bigint PRIMARY KEY, lsn bigint)
            """;

    private final Session target;
    private final String run;

    Checkpoint(Session target, String run) {
        this.target = target;
        this.run = run;
    }

    /// The same checkpoint, for transactions of another session.
    Checkpoint through(Session other) {
        return new Checkpoint(other, run);
    }

    /// The migration's id; empty if none is under way.
    Optional<String> id() {
        if (target.holds("to_regclass('capstan_migration.state') IS NULL")) return Optional.empty();
        Row state = target.query("SELECT format, id FROM capstan_migration.state").getFirst();
        if (state.number(0) != FORMAT)
            throw new MigrationFailure(
                    "another release of Capstan began this migration; go on with that");
        return Optional.of(state.text(1));
    }

    /// Also creates the tables that will be copied.
    void create(Plan plan) {
        target.execute("BEGIN; " + TABLES);
        target.execute(
                "INSERT INTO capstan_migration.state VALUES (%s, '%s', '%s', ARRAY[%s]::text[], 0)"
                        .formatted(
                                FORMAT,
                                run,
                                run,
                                commas(plan.skips().patterns(), SqlText::literal)));
        insert("definitions", plan.schema().hashes());
        insert("rights", plan.rights().grantByRevocation());
        List<List<String>> later = new ArrayList<>();
        for (Step step : plan.steps()) {
            if (step.stage() == Stage.BEFORE_COPY) step.run(target);
            else
                later.add(
                        List.of(
                                Integer.toString(later.size()),
                                step.stage().name(),
                                step.kind(),
                                step.name(),
                                step.sql()));
        }
        insert("steps", later.stream());
        target.execute("COMMIT");
    }

    private void insert(String table, Map<String, String> pairs) {
        insert(
                table,
                pairs.entrySet().stream().map(pair -> List.of(pair.getKey(), pair.getValue())));
    }

    private void insert(String table, Stream<List<String>> rows) {
        rows.map(row -> "(" + commas(row, SqlText::literal) + ")")
                .gather(Gatherers.windowFixed(ROWS_PER_INSERT))
                .forEach(values ->
                        target.execute(
                                "INSERT INTO capstan_migration."
                                        + table
                                        + " VALUES "
                                        + String.join(", ", values)));
    }

    void takeOver() {
        target.execute("UPDATE capstan_migration.state SET run = " + literal(run));
    }

    /// It writes, and so also waits for a commit of this run whose outcome was unknown.
    void requireLatestRun() {
        update("run = run");
    }

    private void update(String assignment) {
        if (target.execute(
                        "UPDATE capstan_migration.state SET "
                                + assignment
                                + " WHERE run = "
                                + literal(run))
                != 1) throw new TakenOver();
    }

    void commit() {
        requireLatestRun();
        target.execute("COMMIT");
    }

    Skips skips() {
        return new Skips(target.texts("SELECT unnest(skips) FROM capstan_migration.state"));
    }

    SchemaDigest schema() {
        return SchemaDigest.of(
                target.query("SELECT name, hash FROM capstan_migration.definitions"));
    }

    /// Those at the beginning; empty if release 0.5 began the migration.
    Optional<SourceRights> rights() {
        if (target.holds("to_regclass('capstan_migration.rights') IS NULL"))
            return Optional.empty();
        return Optional.of(SourceRights.of(target.query("TABLE capstan_migration.rights")));
    }

    /// 0 until the slot exists.
    long position() {
        return target.number("SELECT lsn FROM capstan_migration.state");
    }

    void setPosition(long position) {
        update("lsn = " + position);
    }

    /// The position of each copied table's snapshot, by its oid.
    Map<Long, Long> copies() {
        return target.query("SELECT source_oid, lsn FROM capstan_migration.copies").stream()
                .collect(Collectors.toMap(row -> row.number(0), row -> row.number(1)));
    }

    void addCopy(SourceTable table, long position) {
        target.execute(
                "INSERT INTO capstan_migration.copies VALUES ("
                        + table.oid()
                        + ", "
                        + position
                        + ")");
    }

    boolean hasSteps(Stage stage) {
        return target.holds(
                "EXISTS (SELECT 1 FROM capstan_migration.steps WHERE stage = '" + stage + "')");
    }

    void runSteps(Stage stage, Progress progress) {
        for (Row row :
                target.query(
                        "SELECT number, kind, name, statements FROM capstan_migration.steps WHERE stage = '"
                                + stage
                                + "' ORDER BY number")) {
            var step = new Step(stage, row.text(1), row.text(2), row.text(3));
            progress.show(() -> "creating " + step.label());
            target.execute("BEGIN");
            try {
                step.run(target);
            } catch (MigrationFailure e) {
                throw e.isTransient()
                        ? e
                        : e.advising(
                                "mend that and repeat the command, or add "
                                        + Skips.option(step.name()));
            }
            if (stage != Stage.REFRESH)
                target.execute(
                        "DELETE FROM capstan_migration.steps WHERE number = " + row.number(0));
            commit();
        }
    }

    /// Leaves behind objects that are not created yet, so that one which the rows make impossible
    /// does not cost the whole copy. The steps for row security and triggers may change what
    /// exists.
    void skipSteps(Skips added, Report report) {
        if (added.patterns().isEmpty()) return;
        List<Row> steps =
                target.query(
                        "SELECT number, kind, name FROM capstan_migration.steps WHERE kind NOT IN ('row security', 'trigger')");
        List<String> unknown =
                added.matchingNoneOf(
                        Stream.concat(
                                        steps.stream().map(row -> row.text(2)),
                                        Stream.of(SourceLargeObjects.NAME))
                                .toList());
        if (!unknown.isEmpty()
                || added.patterns().stream().anyMatch(pattern -> pattern.contains("*")))
            throw new MigrationFailure(
                    "during a migration, a new --skip needs the full name of an object that is not created yet. "
                            + Migration.START_AGAIN);
        if (added.contains(SourceLargeObjects.NAME))
            target.execute(
                    "UPDATE capstan_migration.state SET skips = array_append(skips, "
                            + literal(SourceLargeObjects.NAME)
                            + ")");
        for (Row row : steps) {
            if (!added.contains(row.text(2))) continue;
            target.execute(
                    "UPDATE capstan_migration.steps SET stage = '%s' WHERE number = %s"
                            .formatted(Stage.SKIPPED, row.number(0)));
            report.staysBehind(row.text(1) + " " + row.text(2));
        }
    }

    void remove() {
        target.execute("DROP SCHEMA IF EXISTS capstan_migration CASCADE");
    }
}
