package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.access.Privilege;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.BackupState;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.consistency.Trait;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.json.Json;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/// A table's switch for point-in-time recovery. The cluster's continuous backup does the work for
/// all tables, so the switch is on only while that covers the table.
final class ContinuousBackups {
    /// Its value has the member [#DAYS]; a table whose switch is off lacks it.
    private static final String SETTING = "PointInTimeRecovery";

    private static final String DAYS = "RecoveryPeriodInDays";
    private static final int MAX_DAYS = 35;

    private ContinuousBackups() {}

    static Promise<Json.Obj> describe(Call call) {
        return find(call, call.describable(call.input().text("TableName")))
                .map(table -> description(call, table));
    }

    static Promise<Json.Obj> update(Call call) {
        Input wanted = call.input().structure("PointInTimeRecoverySpecification");
        return find(call, call.describable(call.input().text("TableName")))
                .then(table -> {
                    Json.Obj setting =
                            wanted.flag("PointInTimeRecoveryEnabled")
                                    ? enabled(call, table, wanted)
                                    : null;
                    return setting == null && table.settings().get(SETTING) == null
                            ? Promise.of(table)
                            : TableOperations.change(
                                    call,
                                    call.table(Privilege.ADMINISTER),
                                    found -> found.withSetting(SETTING, setting));
                })
                .map(table -> description(call, table));
    }

    private static Promise<TableDefinition> find(Call call, String name) {
        return call.catalog()
                .find(name)
                .map(table ->
                        table.orElseThrow(() ->
                                new ApiException(
                                        ErrorType.TABLE_NOT_FOUND, "Table not found: " + name)));
    }

    private static Json.Obj enabled(Call call, TableDefinition table, Input wanted) {
        if (lacksTransactions(call, table))
            throw ApiException.validation(
                    "Point-in-time recovery needs a table with isolation; this one is saved only by full backups");
        StandingJob job =
                longestBackup(call)
                        .orElseThrow(() ->
                                new ApiException(
                                        ErrorType.CONTINUOUS_BACKUPS_UNAVAILABLE,
                                        "The cluster has no continuous backup that keeps a day; run: capstan backup schedule create NAME TARGET --continuous"));
        long days = wanted.number(DAYS, Math.min(keptDays(job), MAX_DAYS));
        if (days > keptDays(job))
            throw ApiException.validation(
                    "The cluster's continuous backup keeps only "
                            + keptDays(job)
                            + " days; run: capstan backup schedule alter "
                            + job.name()
                            + " --keep "
                            + days
                            + "d");
        return new Json.Obj().put(DAYS, days);
    }

    private static boolean lacksTransactions(Call call, TableDefinition table) {
        return call.backend()
                .node()
                .view()
                .table(TableDefinition.storageName(table.name()))
                .filter(entry -> !entry.policy().has(Trait.TRANSACTIONS))
                .isPresent();
    }

    private static Optional<StandingJob> longestBackup(Call call) {
        return call.backend().node().view().standingJobs().stream()
                .filter(job ->
                        job.kind().equals(BackupSchedule.KIND)
                                && BackupSchedule.of(job).isContinuous()
                                && keptDays(job) > 0)
                .max(Comparator.comparingLong(ContinuousBackups::keptDays));
    }

    private static long keptDays(StandingJob job) {
        return BackupSchedule.of(job).keep().toDays();
    }

    private static Json.Obj description(Call call, TableDefinition table) {
        Json.Obj recovery =
                longestBackup(call)
                        .filter(_ ->
                                table.settings().get(SETTING) != null
                                        && !lacksTransactions(call, table))
                        .map(job -> period(job, table, call.nowMillis()))
                        .orElseGet(
                                () -> new Json.Obj().put("PointInTimeRecoveryStatus", "DISABLED"));
        return new Json.Obj()
                .put(
                        "ContinuousBackupsDescription",
                        new Json.Obj()
                                .put("ContinuousBackupsStatus", "ENABLED")
                                .put("PointInTimeRecoveryDescription", recovery));
    }

    private static Json.Obj period(StandingJob job, TableDefinition table, long nowMillis) {
        long days =
                Math.min(
                        keptDays(job),
                        new Input(table.settings()).structure(SETTING).number(DAYS, MAX_DAYS));
        long earliest =
                Math.max(
                        Math.max(BackupState.of(job).first().millis(), table.createdMillis()),
                        nowMillis - Duration.ofDays(days).toMillis());
        long latest = job.checkpoint().reached().millis();
        Json.Obj period =
                new Json.Obj().put("PointInTimeRecoveryStatus", "ENABLED").put(DAYS, days);
        return latest < earliest
                ? period
                : period.put("EarliestRestorableDateTime", TableDescription.time(earliest))
                        .put("LatestRestorableDateTime", TableDescription.time(latest));
    }
}
