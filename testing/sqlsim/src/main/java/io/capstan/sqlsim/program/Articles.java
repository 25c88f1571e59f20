package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;

/// Rewrites a few articles, whose words, tags and attributes have inverted indexes. Meanwhile a
/// migration builds one of these anew, with or without keeping writers out.
///
/// Law: a search finds exactly the articles that have all its terms, also among the transaction's
/// own writes.
final class Articles implements Program {
    private static final int ARTICLES = 6;
    private static final int TERMS = 5;

    /// A column with an inverted index, and the condition that finds two terms in it.
    private record Indexed(String column, String condition) {}

    private static final List<Indexed> INDEXED =
            List.of(
                    new Indexed("words", "words @@ 'w{1} & w{2}'"),
                    new Indexed("tags", "tags @> ARRAY[{1}, {2}]"),
                    new Indexed("attributes", "attributes ?& ARRAY['k{1}', 'k{2}']"));

    @Override
    public List<String> schema() {
        List<String> statements = new ArrayList<>();
        statements.add(
                "CREATE TABLE articles (id bigint PRIMARY KEY, tags int[], attributes jsonb, body text, words tsvector)");
        statements.add(
                "CREATE TRIGGER words BEFORE INSERT OR UPDATE ON articles FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger(words, 'pg_catalog.simple', body)");
        INDEXED.forEach(indexed -> statements.add("CREATE INDEX " + definition(indexed)));
        return statements;
    }

    private static String definition(Indexed indexed) {
        return "IF NOT EXISTS by_"
                + indexed.column
                + " ON articles USING gin ("
                + indexed.column
                + ")";
    }

    @Override
    public void run(SqlAttempt attempt) {
        if (attempt.run.random().chance(0.2)) rebuild(attempt);
        else edit(attempt);
    }

    private static void edit(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long id = random.between(1, ARTICLES);
        attempt.begin();
        if (random.chance(0.2)) attempt.execute("DELETE FROM articles WHERE id = $1", id);
        else write(attempt, id, random.between(1, TERMS - 1));
        attempt.pause();
    }

    private static void write(SqlAttempt attempt, long id, long first) {
        Randomness random = attempt.run.random();
        long second = random.between(first + 1, TERMS);
        attempt.execute(
                withTerms(
                                "INSERT INTO articles VALUES ($1, ARRAY[{1}, {2}], jsonb_build_object('k{1}', 1, 'k{2}', 2), 'w{1} w{2}')",
                                first, second)
                        + " ON CONFLICT (id) DO UPDATE SET tags = excluded.tags, attributes = excluded.attributes, body = excluded.body",
                id);
        String query = search(random.pick(INDEXED), first, second);
        if (!attempt.execute(query).numbers().contains(id))
            attempt.onCommit(() ->
                    attempt.run.report(
                            ViolationCollector.INDEX,
                            "session "
                                    + attempt.connection().number()
                                    + " missed its own article "
                                    + id
                                    + ": "
                                    + query));
        attempt.markOnCommit(ObjectPrograms.Mark.DOCUMENT_FOUND);
    }

    private static void rebuild(SqlAttempt attempt) {
        Indexed indexed = attempt.run.random().pick(INDEXED);
        String how = attempt.run.random().pick(List.of("", "CONCURRENTLY "));
        // Another session may drop the same index.
        attempt.allow(SqlState.UNDEFINED_OBJECT);
        attempt.allow(SqlState.UNDEFINED_TABLE);
        attempt.execute("DROP INDEX " + how + "IF EXISTS by_" + indexed.column);
        attempt.execute("CREATE INDEX " + how + definition(indexed));
        attempt.run.mark(ObjectPrograms.Mark.INVERTED_INDEX_BUILT);
    }

    private static String search(Indexed indexed, long first, long second) {
        return "SELECT id FROM articles WHERE "
                + withTerms(indexed.condition, first, second)
                + " ORDER BY id + 0";
    }

    private static String withTerms(String sql, long first, long second) {
        return sql.replace("{1}", Long.toString(first)).replace("{2}", Long.toString(second));
    }

    @Override
    public void audit(SqlAudit audit) {
        List<List<String>> rows = audit.query("SELECT id, body FROM articles ORDER BY id").rows();
        for (long term = 1; term <= TERMS; term++) {
            String word = "w" + term;
            List<Long> expected =
                    rows.stream()
                            .filter(row -> row.get(1).contains(word))
                            .map(row -> Long.parseLong(row.get(0)))
                            .toList();
            for (Indexed indexed : INDEXED) {
                String query = search(indexed, term, term);
                List<Long> found = audit.query(query).numbers();
                audit.require(
                        found.equals(expected),
                        ViolationCollector.INDEX,
                        () -> query + " gives " + found + ", but the articles are " + rows);
            }
        }
    }
}
