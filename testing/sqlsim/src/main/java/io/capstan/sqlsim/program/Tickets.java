package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.Comparator;
import java.util.List;

/// Gives tickets the values of an enum, while migrations add labels at any place and rename them. A
/// label is a letter and a unique number, and renaming changes the letter.
///
/// Laws: a committed label stays, a stored value keeps its label's number, and the index has the
/// tickets in the order of the labels.
final class Tickets implements Program {
    private static final int TICKETS = 6;

    private final NumberedWrites labels = new NumberedWrites("label");

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TYPE stage AS ENUM ('a1', 'a2')",
                "CREATE TABLE tickets (id bigint PRIMARY KEY, stage stage, number bigint)",
                "CREATE INDEX ON tickets (stage, id)",
                "INSERT INTO tickets SELECT n, 'a1', 1 FROM generate_series(1, " + TICKETS + ") n");
    }

    /// Another session may rename the label that this one has chosen.
    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        attempt.allow(SqlState.INVALID_TEXT_REPRESENTATION);
        attempt.allow(SqlState.INVALID_PARAMETER_VALUE);
        attempt.begin();
        String label =
                random.pick(attempt.execute("SELECT unnest(enum_range(NULL::stage))::text").rows())
                        .getFirst();
        switch (random.below(6)) {
            case 0, 1 -> add(attempt, label);
            case 2 -> rename(attempt, label);
            default -> assign(attempt, label);
        }
        attempt.pause();
    }

    private void add(SqlAttempt attempt, String neighbour) {
        Randomness random = attempt.run.random();
        attempt.execute(
                "ALTER TYPE stage ADD VALUE 'a"
                        + labels.add(attempt)
                        + "' "
                        + random.pick(List.of("BEFORE", "AFTER"))
                        + " '"
                        + neighbour
                        + "'");
        if (random.chance(0.2)) attempt.rollBackAtEnd();
        attempt.markOnCommit(ObjectPrograms.Mark.LABEL_ADDED);
    }

    private static void rename(SqlAttempt attempt, String label) {
        attempt.execute(
                "ALTER TYPE stage RENAME VALUE '"
                        + label
                        + "' TO '"
                        + (label.startsWith("a") ? "b" : "a")
                        + number(label)
                        + "'");
        attempt.markOnCommit(ObjectPrograms.Mark.LABEL_RENAMED);
    }

    private static void assign(SqlAttempt attempt, String label) {
        attempt.executeOnOneRow(
                "UPDATE tickets SET stage = $1::text::stage, number = $2 WHERE id = $3",
                label,
                number(label),
                attempt.run.random().between(1, TICKETS));
        attempt.markOnCommit(ObjectPrograms.Mark.LABEL_USED);
    }

    private static long number(String label) {
        return Long.parseLong(label.substring(1));
    }

    @Override
    public void audit(SqlAudit audit) {
        List<List<String>> tickets =
                audit.query("SELECT stage::text, number, id FROM tickets ORDER BY id").rows();
        List<Long> order =
                audit.query("SELECT substr(enumlabel, 2) FROM pg_enum ORDER BY enumsortorder")
                        .numbers();
        labels.check(audit, order);
        audit.require(
                tickets.stream().allMatch(row -> number(row.get(0)) == Long.parseLong(row.get(1))),
                ViolationCollector.LOST_WRITE,
                () -> "a value has changed its meaning: " + tickets);
        List<Long> expected =
                tickets.stream()
                        .sorted(Comparator.comparingInt(row -> order.indexOf(number(row.get(0)))))
                        .map(row -> Long.parseLong(row.get(2)))
                        .toList();
        List<Long> indexed =
                audit.query(
                                "SELECT id FROM tickets WHERE stage >= enum_first(NULL::stage) ORDER BY stage, id LIMIT 100")
                        .numbers();
        audit.require(
                indexed.equals(expected),
                ViolationCollector.INDEX,
                () -> "the labels " + order + " order the tickets " + tickets + " as " + indexed);
    }
}
