package io.capstan.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.OtherPrograms;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.parser.PostgresParser.Accepted;
import io.capstan.sql.parser.PostgresParser.Rejected;
import io.capstan.sql.parser.PostgresParser.Verdict;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the parser with PostgreSQL's: whether a text is accepted, and the message and position
/// if it is not.
///
/// For queries, INSERT, UPDATE and DELETE it also compares the tree. It prints ours with every
/// parenthesis, and PostgreSQL must parse that to the same tree as the original. Statements that we
/// refuse as unsupported are not compared. `-Dcapstan.parser.samples=N` generates more texts; those
/// reveal a few more differences on meaningless input, such as `FETCH FIRST rows ROWS`.
@Tag("slow")
class ParserDifferentialTest {
    private static final int SAMPLES = Integer.getInteger("capstan.parser.samples", 5_000);
    private static final Optional<PostgresParser> POSTGRES = PostgresParser.load();

    /// Errors that PostgreSQL reports too, but only after parsing.
    private static final Pattern REPORTED_EARLIER =
            Pattern.compile(
                    "for column .* of table|conflicting or redundant|type bigint|OWNED BY|must be"
                            + " qualified|misplaced|number of columns|too many dotted");

    /// Texts on which the two may differ, and why.
    private static final Pattern KNOWN_DIFFERENCES =
            Pattern.compile(
                    String.join(
                            "|",
                            // libpg_query, unlike the server, accepts a parameter after a type's
                            // name.
                            "\\w \\$1",
                            // In an unterminated string with a broken escape we report the former.
                            "\\\\u[^']*$",
                            // PostgreSQL reads a subscript after a table's name before it rejects
                            // it.
                            "from t \\[",
                            // Our tree has simpler forms of `SET (b, c) = (1, 2)` and of the index
                            // key `(b)`.
                            "\\) = \\( 1 , 2 \\)",
                            "conflict \\( a , \\( b"));

    private final SplittableRandom random = new SplittableRandom(17);

    @BeforeEach
    void requireTheLibrary() {
        OtherPrograms.require("libpg-query-dev for PostgreSQL 15", POSTGRES.isPresent());
    }

    @Test
    void validStatementsHaveTheSameTree() {
        assertAgreement(StatementCorpus.ofGrammar().stream());
    }

    @Tag("deep")
    @Test
    void theStatementsOfClientsHaveTheSameTree() {
        assertThat(StatementCorpus.ofClients())
                .allSatisfy(sql -> assertThat(difference(sql)).isEmpty());
    }

    @Test
    void everyKeywordIsANameInTheSamePlaces() {
        Stream<String> places =
                Stream.of(
                        "select #",
                        "select 1 #",
                        "select #(1)",
                        "select 1::#",
                        "select from t #",
                        "create table t (# int)",
                        "#");
        assertAgreement(
                places.flatMap(place ->
                        Keywords.all().stream()
                                .map(keyword -> place.replace("#", keyword.word()))));
    }

    @Test
    void operatorsBindInTheSameOrder() {
        assertAgreement(Stream.generate(this::operatorChain).limit(SAMPLES / 4));
    }

    @Test
    void damagedStatementsFailAtTheSameToken() {
        List<List<String>> statements =
                StatementCorpus.ofGrammar().stream().map(ParserDifferentialTest::tokens).toList();
        assertAgreement(
                Stream.generate(() -> damage(pick(statements), pick(pick(statements))))
                        .limit(SAMPLES));
    }

    @Test
    void statementsCutOffAtAnyCharacterFailAlike() {
        assertAgreement(
                StatementCorpus.ofGrammar().stream().flatMap(ParserDifferentialTest::prefixes));
    }

    private static Stream<String> prefixes(String sql) {
        return IntStream.range(0, sql.codePointCount(0, sql.length()))
                .mapToObj(length -> sql.substring(0, sql.offsetByCodePoints(0, length)));
    }

    private String operatorChain() {
        List<String> prefixes = List.of("", "", "", "", "-", "+", "not", "~");
        List<String> suffixes =
                List.of(
                        "",
                        "",
                        "",
                        "",
                        "",
                        "is null",
                        "notnull",
                        "::int",
                        "collate c",
                        "in (1)",
                        "= any (x)",
                        "like all (x)");
        List<String> infixes =
                List.of(
                        "or",
                        "and",
                        "=",
                        "<",
                        "like",
                        "not like",
                        "like p escape",
                        "between 1 and",
                        "is distinct from",
                        "||",
                        "+",
                        "-",
                        "*",
                        "%",
                        "^",
                        "at time zone");
        var sql = new StringJoiner(" ", "select ", " z");
        for (int i = random.nextInt(1, 5); i > 0; i--) {
            sql.add(pick(prefixes))
                    .add(pick(List.of("a", "1.5")))
                    .add(pick(suffixes))
                    .add(pick(infixes));
        }
        return sql.toString();
    }

    private String damage(List<String> statement, String foreignToken) {
        List<String> tokens = new ArrayList<>(statement);
        int index = random.nextInt(tokens.size());
        switch (random.nextInt(4)) {
            case 0 -> tokens.remove(index);
            case 1 -> tokens.add(index, foreignToken);
            case 2 -> tokens.set(index, foreignToken);
            default -> Collections.swap(tokens, index, random.nextInt(tokens.size()));
        }
        return String.join(" ", tokens);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<String> tokens(String sql) {
        var in = new Tokens(sql, _ -> {});
        List<String> tokens = new ArrayList<>();
        while (!in.at(Token.Kind.END)) {
            tokens.add(in.textSince(in.next()));
        }
        return tokens;
    }

    private static void assertAgreement(Stream<String> texts) {
        String report =
                texts.flatMap(sql -> unknownDifference(sql).stream())
                        .limit(100)
                        .collect(Collectors.joining("\n"));
        assertThat(report).isEmpty();
    }

    private static Optional<String> unknownDifference(String sql) {
        return difference(sql)
                .filter(_ -> !KNOWN_DIFFERENCES.matcher(sql).find() || isUndamaged(sql))
                .map(found -> found + " in: " + sql);
    }

    private static boolean isUndamaged(String sql) {
        return StatementCorpus.ofGrammar().contains(sql);
    }

    private static Optional<String> difference(String sql) {
        Verdict expected = POSTGRES.orElseThrow().parse(sql);
        List<Statement> statements;
        try {
            statements = Parser.parse(sql);
        } catch (SqlException error) {
            var actual = new Rejected(error.getMessage(), error.position());
            boolean agrees =
                    actual.equals(expected) || REPORTED_EARLIER.matcher(actual.message()).find();
            return agrees
                    ? Optional.empty()
                    : Optional.of(
                            actual
                                    + " instead of "
                                    + (expected instanceof Accepted ? "a tree" : expected));
        }
        if (statements.stream().anyMatch(Command.Unsupported.class::isInstance)) {
            return Optional.empty();
        }
        return expected instanceof Accepted(String tree)
                ? treeDifference(statements, tree)
                : Optional.of("a tree instead of " + expected);
    }

    private static Optional<String> treeDifference(List<Statement> statements, String expected) {
        if (!statements.stream().allMatch(StatementPrinter::canPrint)) {
            return Optional.empty();
        }
        String printed =
                statements.stream().map(StatementPrinter::print).collect(Collectors.joining(";"));
        boolean same =
                POSTGRES.orElseThrow().parse(printed) instanceof Accepted(String actual)
                        && PostgresTree.normalize(actual).equals(PostgresTree.normalize(expected));
        return same ? Optional.empty() : Optional.of("the wrong tree " + printed);
    }
}
