package io.capstan.sql.differential;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Statements that differ only in their constants, so that a node's sessions share their plans.
/// They come from a [Round], or from a few shapes between which change the role, the search path,
/// the settings, the session's state and the schema.
final class RepeatedStatements {
    private static final int REPEATS = 6;
    private static final int RUNS_OF_SHAPES = 25;

    /// The third run of a statement is the first with a shared plan.
    private static final int REPEATS_OF_GENERATED = 3;

    private static final Pattern REPEATABLE = Pattern.compile("(SELECT|INSERT|UPDATE|DELETE) .*");

    /// A digit or word that is compared, assigned, or the first argument of an overloaded function.
    private static final Pattern CONSTANT =
            Pattern.compile(
                    "(?<=[=<>] |pick\\()(?:(\\d)|'(\\w*)')(?=[ ,)]|$)(?=[^']*('[^']*'[^']*)*$)");

    private static final Pattern GAP = Pattern.compile("#(\\w)");

    private static final Pattern REFUSED_SECOND_ROW = Pattern.compile(", \\([4-8], NULL");

    private static final List<String> START =
            List.of(
                    "RESET SESSION AUTHORIZATION; RESET ROLE; CREATE SCHEMA other",
                    // It has no check or length: PostgreSQL inlines alike, and drops its arguments.
                    "CREATE DOMAIN label AS varchar",
                    "CREATE FUNCTION alike(label, label) RETURNS bool IMMUTABLE RETURN true",
                    "CREATE ROLE repeater",
                    "CREATE TYPE mood AS ENUM ('a', 'bc')",
                    "CREATE TABLE t (id int PRIMARY KEY, n smallint, s varchar(3), d numeric(4, 1),"
                            + " at timestamptz, day date, m mood)",
                    "CREATE INDEX ON t (s) WHERE n = 1",
                    "CREATE TABLE other.t (day date, id bigint PRIMARY KEY, n int, s text, d float8,"
                            + " at timestamp, m text)",
                    "GRANT USAGE ON SCHEMA public, other TO repeater",
                    "GRANT ALL ON t TO repeater",
                    "CREATE POLICY small ON t USING (id < 4)");

    private static final List<String> SHAPES =
            List.of(
                    "SELECT * FROM t WHERE id = #i",
                    "SELECT id, #i, #s AS text FROM t WHERE id = #i",
                    "SELECT n FROM t WHERE id IN (#i, #i) OR id = #i",
                    "SELECT id FROM t WHERE id BETWEEN #i AND #i ORDER BY 1 LIMIT #l",
                    "SELECT id FROM t WHERE s = #s AND n = #k",
                    "SELECT id, at FROM t WHERE id = #k AND at >= #t AND NOT day = #t::date",
                    "SELECT id FROM t WHERE id = #k AND m = #s",
                    "SELECT id FROM t WHERE id = #k AND n - #i = -#k",
                    "SELECT id FROM t WHERE id = #k AND missing = #i",
                    "INSERT INTO t (id, n, s) VALUES (#k, #i, #s) RETURNING *",
                    "INSERT INTO t (id, d, at) VALUES (#k, #i, #t), (#k, NULL, #t)",
                    "INSERT INTO t (id, m) VALUES (#k, #s) ON CONFLICT (id) DO UPDATE SET n = #k",
                    "UPDATE t SET n = n + #i WHERE id = 1 RETURNING n",
                    "UPDATE t SET s = #s, day = #t, at = #t WHERE id = 1 RETURNING *",
                    "DELETE FROM t WHERE id = #k AND id <> 1 RETURNING s");

    private static final List<String> CHANGES =
            List.of(
                    "SET ROLE repeater",
                    "RESET ROLE",
                    "SET search_path = other, public",
                    "RESET search_path",
                    "DISCARD PLANS",
                    "DISCARD TEMP",
                    "CREATE TEMP TABLE t (LIKE public.t INCLUDING ALL); INSERT INTO t (id, n) VALUES (1, 3)",
                    "CREATE TEMP SEQUENCE unrelated",
                    "RESET ROLE; ALTER TABLE t ALTER s TYPE label",
                    "RESET ROLE; CREATE OPERATOR = (LEFTARG = label, RIGHTARG = label, FUNCTION = alike)",
                    "RESET ROLE; DROP OPERATOR IF EXISTS = (label, label)",
                    "SET timezone = 'Asia/Tokyo'",
                    "SET timezone = 'UTC'",
                    "SET DateStyle = 'ISO, DMY'",
                    "SET DateStyle = 'ISO, MDY'",
                    "RESET ROLE; ALTER TABLE t ALTER s TYPE varchar(5)",
                    "RESET ROLE; ALTER TABLE t ALTER n TYPE bigint",
                    "RESET ROLE; ALTER TABLE t ADD IF NOT EXISTS missing int DEFAULT 1",
                    "RESET ROLE; ALTER TABLE t DROP IF EXISTS missing",
                    "RESET ROLE; ALTER TABLE public.t ENABLE ROW LEVEL SECURITY",
                    "RESET ROLE; ALTER TABLE public.t DISABLE ROW LEVEL SECURITY",
                    "RESET ROLE; REVOKE SELECT ON public.t FROM repeater",
                    "RESET ROLE; GRANT SELECT ON public.t TO repeater");

    /// One session on each server.
    record Client(PostgresConnection postgres, PostgresConnection capstan) {}

    private final Random random;
    private final List<Client> clients;
    private final Differences differences;

    RepeatedStatements(long seed, List<Client> clients, Differences differences) {
        random = new Random(seed);
        this.clients = clients;
        this.differences = differences;
    }

    /// Runs a query or write again with other digits, as text or with parameters.
    boolean compareRepeatedly(String sql) throws IOException {
        if (!differences.compare(sql)) return false;
        if (!REPEATABLE.matcher(sql).matches()) return true;
        Client client = clients.getFirst();
        boolean hasParameters = random.nextInt(3) == 0;
        for (int i = 0; i < REPEATS_OF_GENERATED; i++) {
            String varied =
                    CONSTANT.matcher(sql)
                            .replaceAll(old ->
                                    old.group(1) == null || random.nextBoolean()
                                            ? old.group()
                                            : constant("k"));
            if (!(hasParameters ? sendWithParameters(client, varied) : send(client, varied)))
                return false;
        }
        return true;
    }

    private boolean sendWithParameters(Client client, String sql) throws IOException {
        List<String> values = new ArrayList<>();
        String text =
                CONSTANT.matcher(sql)
                        .replaceAll(constant -> {
                            values.add(constant.group().replace("'", ""));
                            return "\\$" + values.size();
                        });
        return sendUnnamed(client, text, values);
    }

    void compareShapes() throws IOException {
        Client first = clients.getFirst();
        for (String sql : START) send(first, sql);
        send(
                first,
                "INSERT INTO t (id, n) VALUES (1, 1); INSERT INTO other.t (id, n) VALUES (1, 2)");

        for (int i = 0; i < RUNS_OF_SHAPES; i++) compareRun();
        for (Client client : clients) send(client, "DISCARD ALL");
    }

    /// One shape, often enough to be shared before and after a change, and then in any session.
    private void compareRun() throws IOException {
        String shape = oneOf(SHAPES);
        Client client = oneOf(clients);
        boolean parses = random.nextBoolean();
        for (int i = 0; i < REPEATS; i++) sendFilled(client, shape, parses);
        boolean inBlock = random.nextInt(4) == 0;
        if (inBlock) send(client, "BEGIN");
        else send(random.nextBoolean() ? client : oneOf(clients), oneOf(CHANGES));
        for (int i = 0; i < REPEATS; i++) sendFilled(client, shape, parses);
        if (inBlock && random.nextBoolean()) send(client, "SELECT 1 / 0");
        if (inBlock) send(client, "COMMIT");
        for (int i = 0; i < REPEATS; i++) sendFilled(oneOf(clients), shape, parses);
    }

    private void sendFilled(Client client, String shape, boolean parses) throws IOException {
        String sql = filled(shape);
        if (parses) sendUnnamed(client, sql, List.of());
        else send(client, sql);
    }

    private boolean sendUnnamed(Client client, String sql, List<String> values) throws IOException {
        return agree(
                sql + " -- with " + values,
                client.postgres().runUnnamed(sql, values),
                client.capstan().runUnnamed(sql, values));
    }

    private boolean send(Client client, String sql) throws IOException {
        return agree(sql, client.postgres().run(sql), client.capstan().run(sql));
    }

    private boolean agree(String sql, Answer expected, Answer actual) {
        return hasTwoErrors(sql, expected, actual) || differences.compare(sql, expected, actual);
    }

    /// Either a constant does not fit, and the role lacks a right: PostgreSQL converts constants
    /// first. Or the first row's key exists, and the policy refuses the second row: PostgreSQL
    /// checks row by row, and Capstan looks all keys up together.
    private static boolean hasTwoErrors(String sql, Answer expected, Answer actual) {
        if (!(expected instanceof Answer.Failure first
                && actual instanceof Answer.Failure second
                && second.state().equals("42501"))) return false;
        return second.message().contains("row-level security")
                ? first.state().equals("23505") && REFUSED_SECOND_ROW.matcher(sql).find()
                : first.state().matches("2200[13]");
    }

    private String filled(String shape) {
        return GAP.matcher(shape)
                .replaceAll(gap -> Matcher.quoteReplacement(constant(gap.group(1))));
    }

    private String constant(String kind) {
        if (random.nextInt(5) > 0)
            return switch (kind) {
                case "s" -> oneOf(List.of("'a'", "'a'", "'bc'"));
                case "t" -> oneOf(List.of("'2020-01-02 03:04'", "'02-03-2021'"));
                case "l" -> "2";
                default -> Integer.toString(1 + random.nextInt(6));
            };
        return oneOf(
                switch (kind) {
                    case "i" ->
                            List.of("-3", "- 2", "0", "40000", "3000000000", "2.50", "'3'", "'x'");
                    case "s" -> List.of("'long'", "'é''s'", "E'\\n'", "$$a$$", "''");
                    case "t" -> List.of("'epoch'", "'2020-13-40'", "'2020-01-02T03:04+05'");
                    case "l" -> List.of("0", "1");
                    default -> List.of("7", "8");
                });
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
