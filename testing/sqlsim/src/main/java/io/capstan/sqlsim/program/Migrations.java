package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sql.error.SqlState;
import java.util.List;

/// Schema changes of one transaction each. Under PostgreSQL they keep all data of their table,
/// whatever other sessions write meanwhile, so the laws of the table's program must still hold.
public final class Migrations {
    private static final double ROLLED_BACK = 0.1;

    private final List<MigratedTable> tables;
    private final List<String> policies;

    /// If they `changePolicies`, tables move between the database's shard and shards of their own.
    public Migrations(List<MigratedTable> tables, boolean changePolicies) {
        this.tables = tables;
        policies = changePolicies ? List.of("", MigratedTable.OWN_POLICY) : List.of("");
    }

    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        MigratedTable table = random.pick(tables);
        List<String> statements =
                switch (random.below(6)) {
                    case 0 -> replaceTable(attempt, table);
                    case 1 -> replaceColumn(attempt, table);
                    case 2 -> buildIndex(attempt, table);
                    case 3 -> reload(attempt);
                    default -> rewrite(attempt, table);
                };
        if (statements.size() == 1) {
            attempt.execute(statements.getFirst());
            return;
        }
        attempt.begin();
        if (random.chance(ROLLED_BACK)) attempt.rollBackAtEnd();
        int pauseAfter = random.below(statements.size());
        for (int i = 0; i < statements.size(); i++) {
            attempt.execute(statements.get(i).replace("{t}", table.name()));
            if (i == pauseAfter) attempt.pause();
        }
    }

    private List<String> replaceTable(SqlAttempt attempt, MigratedTable table) {
        attempt.markOnCommit(SqlMark.TABLE_REPLACED);
        return List.of(
                "ALTER TABLE {t} RENAME TO old",
                table.create(attempt.run.random().pick(policies)),
                "INSERT INTO {t} SELECT id, value FROM old",
                "DROP TABLE old",
                table.addPrimaryKey(),
                table.createIndex());
    }

    private static List<String> replaceColumn(SqlAttempt attempt, MigratedTable table) {
        attempt.markOnCommit(SqlMark.COLUMN_REPLACED);
        return List.of(
                "ALTER TABLE {t} ADD copy " + table.valueType(),
                "UPDATE {t} SET copy = value",
                "ALTER TABLE {t} DROP value",
                "ALTER TABLE {t} RENAME copy TO value",
                table.createIndex());
    }

    private static List<String> buildIndex(SqlAttempt attempt, MigratedTable table) {
        attempt.markOnCommit(SqlMark.INDEX_BUILT);
        // A new cluster raises its version only after a while.
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        return switch (attempt.run.random().below(3)) {
            case 0 -> List.of("REINDEX TABLE " + table.name());
            case 1 -> List.of("REINDEX TABLE CONCURRENTLY " + table.name());
            default -> List.of("DROP INDEX {t}_value", table.createIndex());
        };
    }

    private static List<String> reload(SqlAttempt attempt) {
        attempt.markOnCommit(SqlMark.TABLE_RELOADED);
        return List.of(
                "LOCK TABLE {t} IN "
                        + attempt.run
                                .random()
                                .pick(List.of("SHARE", "EXCLUSIVE", "ACCESS EXCLUSIVE"))
                        + " MODE",
                "CREATE TABLE saved AS SELECT id, value FROM {t}",
                "TRUNCATE {t}",
                "INSERT INTO {t} (id, value) SELECT id, value FROM saved",
                "DROP TABLE saved");
    }

    private static List<String> rewrite(SqlAttempt attempt, MigratedTable table) {
        attempt.markOnCommit(SqlMark.TABLE_REWRITTEN);
        return switch (attempt.run.random().below(4)) {
            case 0 ->
                    List.of(
                            "ALTER TABLE {t} ADD extra uuid DEFAULT gen_random_uuid()",
                            "ALTER TABLE {t} DROP extra");
            case 1 -> List.of("ALTER TABLE {t} DROP CONSTRAINT {t}_key", table.addPrimaryKey());
            default ->
                    List.of(
                            "ALTER TABLE "
                                    + table.name()
                                    + " ALTER value TYPE "
                                    + table.valueType()
                                    + " USING coalesce(value, value)");
        };
    }
}
