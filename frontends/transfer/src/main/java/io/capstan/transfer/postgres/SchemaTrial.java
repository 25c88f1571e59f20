package io.capstan.transfer.postgres;

import io.capstan.transfer.postgres.Step.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Creates the schema at the target in a transaction that it rolls back. So the report says what
/// this very cluster refuses, and needs no list of Capstan's features.
final class SchemaTrial {
    private static final String UNDEFINED_TABLE = "42P01";

    /// There is no such table, function or schema.
    private static final List<String> UNDEFINED = List.of(UNDEFINED_TABLE, "42883", "3F000");

    private static final String LIMIT_EXCEEDED = "54000";

    private final Session target;
    private final Report report;
    private boolean lacksTable;

    SchemaTrial(Session target, Report report) {
        this.target = target;
        this.report = report;
    }

    /// Also tries the given rows, by the names of their tables. Returns the steps that were not
    /// refused.
    List<Step> run(
            List<Step> steps, Map<String, List<LongKeys.LongRow>> longRows, AccessChecks access) {
        target.execute("BEGIN");
        List<Step> created = new ArrayList<>();
        boolean previousFailed = false;
        for (Step step : steps) {
            if (previousFailed && step.isComment()) continue;
            Optional<MigrationFailure> failure =
                    step.stage() == Stage.REFRESH ? Optional.empty() : attempt(step.sql());
            failure.ifPresentOrElse(reason -> refused(step, reason), () -> created.add(step));
            previousFailed = failure.isPresent();
        }
        access.checkRestrictivePolicies(created);
        target.execute("SET LOCAL check_function_bodies = on; SET LOCAL search_path = public");
        for (Step step : created)
            if (step.kind().equals("function") || step.kind().equals("procedure")) checkBody(step);
        longRows.forEach(this::checkRows);
        target.execute("ROLLBACK");
        return created;
    }

    private void refused(Step step, MigrationFailure reason) {
        // The indexes and grants of a refused table would only repeat its problem.
        if (lacksTable && reason.hasState(UNDEFINED_TABLE)) return;
        if (step.kind().equals("acl") && UNDEFINED.stream().anyMatch(reason::hasState)) {
            report.staysBehind(step.label());
            return;
        }
        if (step.kind().equals(DatabaseSettings.KIND)) {
            report.note(step.label() + " does not move: it is refused by " + reason.getMessage());
            return;
        }
        lacksTable |= step.kind().equals("table");
        if (reason.hasState("42P07"))
            throw new MigrationFailure(
                    step.label() + " exists in Capstan; move into an empty database");
        report.skippableProblem(
                step.label() + " is refused by " + reason.getMessage() + "; change it",
                step.name());
    }

    /// A row without the others may be refused for reasons that say nothing; only a limit counts.
    private void checkRows(String table, List<LongKeys.LongRow> rows) {
        for (LongKeys.LongRow row : rows) {
            MigrationFailure failure = attempt(row.insert()).orElse(null);
            if (failure == null || !failure.hasState(LIMIT_EXCEEDED)) continue;
            report.skippableProblem(
                    "the row of table "
                            + table
                            + " with "
                            + row.label()
                            + " is refused by "
                            + failure.getMessage()
                            + "; shorten all such values, or change the index",
                    table);
            return;
        }
    }

    /// Only a note, because the body may rely on a search path or a temporary table.
    private void checkBody(Step routine) {
        attempt(routine.sql().replaceFirst("^CREATE ", "CREATE OR REPLACE "))
                .ifPresent(reason ->
                        report.note(
                                routine.label()
                                        + " may fail when it is called in "
                                        + reason.getMessage()));
    }

    private Optional<MigrationFailure> attempt(String sql) {
        target.execute("SAVEPOINT trial");
        try {
            target.execute(sql + "\n; RELEASE trial");
            return Optional.empty();
        } catch (MigrationFailure e) {
            if (e.isTransient()) throw e;
            target.execute("ROLLBACK TO trial; RELEASE trial");
            return Optional.of(e);
        }
    }
}
