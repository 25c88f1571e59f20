package io.capstan.sqlsim;

import io.capstan.core.random.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/// Generates a large table, small ones, and queries that join them. Two more tables have the large
/// one's key, and lie in its first and its last shard. Keys repeat, and some are null. No
/// expression fails, and each result has one order.
final class JoinQueries {
    private static final int LARGE_ROWS = 90;
    private static final List<String> SMALL_TABLES = List.of("s1", "s2", "s3");

    private static final List<String> NEIGHBOURS = List.of("head", "tail");

    private final Randomness random;

    /// The aliases in FROM so far.
    private final List<String> aliases = new ArrayList<>();

    JoinQueries(Randomness random) {
        this.random = random;
    }

    List<String> schema() {
        List<String> statements =
                new ArrayList<>(List.of("drop table if exists head, big, tail, s1, s2, s3"));
        addTable("head", LARGE_ROWS, statements);
        addTable("big", LARGE_ROWS, statements);
        statements.add(
                "create table tail (id bigint, line int, k int, n numeric, s text, c char(3), primary key (id, line))");
        statements.add(
                "insert into tail select id + 2, line, k, n, s, c from head, generate_series(1, k / 2) line");
        statements.add("delete from head where id % 9 = " + digit());
        for (String table : SMALL_TABLES) addTable(table, 1 + random.below(12), statements);
        statements.add("analyze head, big, tail, s1, s2, s3");
        return statements;
    }

    /// Only for Capstan.
    List<String> splits() {
        return List.of(
                "alter table big split at values (%d), (%d), (%d)"
                        .formatted(
                                random.between(2, 30),
                                random.between(31, 60),
                                random.between(61, LARGE_ROWS)),
                "alter table s1 split at values (3)");
    }

    private void addTable(String name, int rows, List<String> statements) {
        statements.add(
                "create table %s (id int primary key, k int, n numeric, s text, c char(3))"
                        .formatted(name));
        var values = new StringJoiner(", ", "insert into " + name + " values ", "");
        for (int id = 1; id <= rows; id++)
            values.add(
                    "(%d, %s, %s, %s, %s)"
                            .formatted(
                                    id,
                                    orNull(digit()),
                                    orNull(digit() + any("", ".0", ".50")),
                                    orNull(word()),
                                    orNull(word())));
        statements.add(values.toString());
    }

    /// A change that leaves its transaction with own writes in some shards.
    String change() {
        return "update %s set k = %s where id = %s"
                .formatted(
                        any("big", "big", "s1", "head", "tail"), digit(), digit() + any("", "0"));
    }

    /// With `byKey` it joins at least one neighbour by its primary key.
    String query(boolean byKey) {
        aliases.clear();
        aliases.add("a");
        var from = new StringBuilder(source("big") + " a");
        for (int left = byKey ? random.below(3) : 0; left > 0; left--) {
            String alias = "n" + left;
            from.append(any(" join ", " join ", " left join "))
                    .append(
                            "%s %s on %s"
                                    .formatted(random.pick(NEIGHBOURS), alias, keyLink(alias)));
            aliases.add(alias);
        }
        boolean lacksNeighbour = byKey && aliases.size() == 1;
        for (int left = random.below(byKey ? 2 : 4); left > 0; left--) {
            String alias = "j" + left;
            from.append(any(" join ", " join ", " left join "))
                    .append(source(random.pick(SMALL_TABLES)))
                    .append(" %s on %s".formatted(alias, link(alias)));
            aliases.add(alias);
        }
        var rows = new StringJoiner(" and ", " from " + from + " where ", "").add("true");
        if (random.nextBoolean()) rows.add(condition());
        if (lacksNeighbour)
            rows.add(
                    any("", "not ")
                            + "exists (select from %s e where %s)"
                                    .formatted(random.pick(NEIGHBOURS), keyLink("e")));
        else if (aliases.size() == 1 || random.chance(0.2)) rows.add(existence());
        return select(rows.toString());
    }

    private String select(String rows) {
        String two = value() + ", " + value();
        String aggregates = aggregate() + ", " + aggregate();
        return any(
                "select " + aggregates + rows,
                "select " + two + ", " + aggregates + rows + " group by 1, 2 order by 1, 2",
                "select distinct " + two + rows + " order by 1, 2",
                "select a.id, " + two + rows + " order by 1, 2, 3",
                "select " + two + rows + " order by 1 desc, 2 limit " + digit());
    }

    private String source(String table) {
        return random.chance(0.8)
                ? table
                : "(select id, k + %s as k, n, s, c from %s where id %% 3 <> %d) "
                        .formatted(any("0", "1"), table, random.below(3));
    }

    private String link(String alias) {
        String other = random.pick(aliases);
        String equality =
                any(
                        "L.k = R.id",
                        "L.k = R.k",
                        "L.id % 7 = R.k",
                        "L.n = R.n",
                        "L.n = R.k",
                        "L.s = R.s",
                        "L.c = R.c",
                        "L.c = R.s",
                        "L.k = R.k and L.s = R.s",
                        "L.k between R.k and R.id");
        return (equality + any("", "", " and L.id % 5 < R.id", " and R.k > 2", " and L.k > 2"))
                .replace("L.", other + ".")
                .replace("R.", alias + ".");
    }

    private String keyLink(String alias) {
        return ("a.id = R.id" + any("", "", " and a.k <= R.k", " and R.k > 2", " and R.s = a.s"))
                .replace("R.", alias + ".");
    }

    private String existence() {
        String table = random.pick(SMALL_TABLES);
        return any(
                "exists (select from %s e where %s)".formatted(table, link("e")),
                "not exists (select from %s e where %s)".formatted(table, link("e")),
                "%s in (select k from %s)".formatted(integer(), table));
    }

    private String condition() {
        return any(
                integer() + any(" < ", " <> ", " >= ") + integer(),
                column("k") + any(" is null", " is not null"),
                "a.id > " + digit() + "0",
                "(" + column("s") + " = " + word() + " or " + integer() + " > 4)");
    }

    private String aggregate() {
        return any(
                "count(*)",
                "count(" + column("s") + ")",
                "sum(" + integer() + ")",
                "sum(" + column("n") + " * " + integer() + ")::text",
                "max(" + column("s") + ")",
                "count(*) filter (where " + condition() + ")",
                "count(distinct " + integer() + ")");
    }

    private String value() {
        return any(integer(), column("s"), column("c") + " || " + column("s"));
    }

    private String integer() {
        return any(
                column("k"),
                column("id") + " % 4",
                column("k") + " + " + column("k"),
                "coalesce(" + column("k") + ", " + digit() + ")");
    }

    private String column(String name) {
        return random.pick(aliases) + "." + name;
    }

    private String digit() {
        return Integer.toString(random.below(9));
    }

    private String word() {
        return any("'a'", "'ab'", "'b'", "'c'", "''");
    }

    private String orNull(String value) {
        return random.chance(0.15) ? "null" : value;
    }

    private String any(String... choices) {
        return random.pick(List.of(choices));
    }
}
