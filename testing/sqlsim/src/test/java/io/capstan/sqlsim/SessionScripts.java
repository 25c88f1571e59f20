package io.capstan.sqlsim;

import static io.capstan.sqlsim.SessionStatements.ADVISORY_LOCKS;
import static io.capstan.sqlsim.SessionStatements.DEPENDENTS;
import static io.capstan.sqlsim.SessionStatements.DRAWS;
import static io.capstan.sqlsim.SessionStatements.KEYS;
import static io.capstan.sqlsim.SessionStatements.READS;
import static io.capstan.sqlsim.SessionStatements.ROW_LOCKS;
import static io.capstan.sqlsim.SessionStatements.SCHEMA_CHANGES;
import static io.capstan.sqlsim.SessionStatements.SESSION_LOCKS;
import static io.capstan.sqlsim.SessionStatements.TABLE_LOCKS;
import static io.capstan.sqlsim.SessionStatements.TEMPORARY_OBJECTS;
import static io.capstan.sqlsim.SessionStatements.TEMPORARY_USES;
import static io.capstan.sqlsim.SessionStatements.WRITES;

import io.capstan.core.random.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The [statements][SessionStatements] that two or three sessions run on a few rows, drawn from a
/// seed. They stand alone, in blocks, behind savepoints and in exception blocks.
///
/// @param triggers are created first
record SessionScripts(
        String isolation,
        List<String> triggers,
        boolean changesSchema,
        List<List<String>> sessions) {
    private static final List<List<List<String>>> MIXES =
            List.of(
                    List.of(WRITES, ROW_LOCKS, READS),
                    List.of(WRITES, KEYS, KEYS),
                    List.of(WRITES, WRITES, ROW_LOCKS, READS, KEYS),
                    List.of(WRITES, READS, TABLE_LOCKS),
                    List.of(WRITES, READS, READS, WRITES, TABLE_LOCKS),
                    List.of(WRITES, ROW_LOCKS, READS, TABLE_LOCKS, ADVISORY_LOCKS),
                    List.of(WRITES, ADVISORY_LOCKS, ADVISORY_LOCKS, ADVISORY_LOCKS),
                    List.of(ROW_LOCKS, ADVISORY_LOCKS, SESSION_LOCKS, SESSION_LOCKS),
                    List.of(WRITES, WRITES, ROW_LOCKS, READS, SCHEMA_CHANGES),
                    List.of(DRAWS),
                    List.of(DRAWS, DRAWS, WRITES),
                    List.of(DRAWS, WRITES, ROW_LOCKS),
                    List.of(WRITES, DEPENDENTS, DEPENDENTS, TEMPORARY_USES, TEMPORARY_USES));

    static SessionScripts draw(Randomness random) {
        List<List<String>> mix = random.pick(MIXES);
        // A table lock must agree with the snapshot. Only READ COMMITTED has writes without locks.
        double snapshotChance = mix.contains(TABLE_LOCKS) ? 0.6 : mix.contains(DRAWS) ? 0.1 : 0.3;
        String isolation =
                random.chance(snapshotChance)
                        ? random.pick(List.of("repeatable read", "serializable"))
                        : "read committed";
        var writer = new Writer(mix, random);
        List<String> triggers = mix.contains(DRAWS) ? writer.triggers() : List.of();
        List<List<String>> sessions = new ArrayList<>();
        for (int left = 2 + random.below(2); left > 0; left--) sessions.add(writer.session());
        boolean changesSchema = mix.contains(SCHEMA_CHANGES) || mix.contains(DEPENDENTS);
        return new SessionScripts(isolation, triggers, changesSchema, sessions);
    }

    /// What turns the schema that `earlier` has left, or an empty one, into that of these scripts.
    List<String> schemaAfter(@Nullable SessionScripts earlier) {
        List<String> changes = new ArrayList<>();
        if (earlier == null) changes.addAll(SessionStatements.LASTING_OBJECTS);
        if (earlier == null || earlier.changesSchema) changes.addAll(SessionStatements.TABLES);
        else
            for (String trigger : earlier.triggers)
                changes.add(trigger.replaceFirst(".*?(trigger \\w+).*", "drop $1 on t"));
        changes.addAll(triggers);
        return changes;
    }

    private static final class Writer {
        private static final Pattern CHOICE = Pattern.compile("\\{(.*?)}");
        private static final int MAX_SAVEPOINT_DEPTH = 2;

        /// Conflicts are not caught: Capstan has some of its own, and they end the transaction.
        private static final String HANDLER =
                "exception when division_by_zero or integrity_constraint_violation or lock_not_available then null; end $$";

        private final List<List<String>> mix;
        private final Randomness random;
        private final double savepointChance;
        private List<String> script = new ArrayList<>();
        private int number = 10;

        Writer(List<List<String>> mix, Randomness random) {
            this.mix = mix;
            this.random = random;
            savepointChance = random.pick(List.of(0.0, 0.25, 0.5));
        }

        List<String> triggers() {
            String history = filled(random.pick(SessionStatements.HISTORY_TRIGGERS));
            return random.chance(0.15)
                    ? List.of(history, SessionStatements.STAMP_TRIGGER)
                    : List.of(history);
        }

        List<String> session() {
            script = new ArrayList<>();
            boolean hasState = mix.contains(DEPENDENTS) || mix.contains(SESSION_LOCKS);
            double blockChance = random.pick(List.of(0.1, 0.5, 0.9, 0.9));
            createTemporaryObject();
            for (int length = script.size() + 2 + random.below(4); script.size() < length; ) {
                if (random.chance(blockChance)) block();
                else script.add(statement());
                if (hasState && random.chance(0.15)) {
                    forgetState();
                    createTemporaryObject();
                }
            }
            if (mix.contains(DEPENDENTS)) forgetState();
            else if (hasState) script.add(SessionStatements.UNLOCK_ALL);
            return script;
        }

        private void createTemporaryObject() {
            if (mix.contains(DEPENDENTS)) script.add(filled(random.pick(TEMPORARY_OBJECTS)));
        }

        private void forgetState() {
            script.add(random.pick(List.of(SessionStatements.RECONNECT, "discard all")));
        }

        private void block() {
            script.add("begin");
            // Some drivers set a savepoint before every statement.
            if (savepointChance > 0 && random.nextBoolean()) script.add("savepoint s0");
            // Programs that lock a table mostly do so first, and then read it.
            boolean locksFirst = mix.contains(TABLE_LOCKS) && random.chance(0.4);
            if (locksFirst)
                for (String template : SessionStatements.LOCK_AND_READ)
                    script.add(filled(template));
            part((locksFirst ? 0 : 2) + random.below(3), 0);
            script.add(random.chance(0.85) ? "commit" : "rollback");
        }

        private void part(int statements, int depth) {
            for (int left = statements; left > 0; ) {
                if (depth < MAX_SAVEPOINT_DEPTH && random.chance(savepointChance / (depth + 1))) {
                    int inner = 1 + random.below(Math.min(left, 2));
                    behindSavepoint(inner, depth + 1);
                    left -= inner;
                } else {
                    script.add(statement());
                    left--;
                }
            }
        }

        private void behindSavepoint(int statements, int depth) {
            script.add("savepoint s" + depth);
            part(statements, depth);
            boolean fails = random.chance(0.3);
            if (fails) script.add("select 1 / 0");
            if (fails || random.chance(0.6)) script.add("rollback to s" + depth);
            else if (random.nextBoolean()) script.add("release s" + depth);
        }

        private String statement() {
            String sql = filled(random.pick(random.pick(mix)));
            if (!random.chance(savepointChance / 3)) return sql;
            return "do $$ begin "
                    + sql.replaceFirst("^select", "perform").replaceFirst(" returning .*", "")
                    + (random.chance(0.7) ? "; perform 1 / 0; " : "; ")
                    + HANDLER;
        }

        private String filled(String template) {
            return CHOICE.matcher(template)
                    .replaceAll(choice -> random.pick(List.of(choice.group(1).split("\\|", -1))))
                    .replace("#", random.pick(List.of("1", "1", "2", "2", "3", "4")))
                    .replace("@", Integer.toString(++number));
        }
    }
}
