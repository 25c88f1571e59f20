package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The manual's table of what SQL does not support. `refusals.txt` has a statement for each of its
/// entries, below the name of its row.
class RefusalsTest {
    private static final Path MANUAL = Path.of("../../docs/use/sql/unsupported.md");
    private static final Path STATEMENTS =
            Path.of("../../sql/engine/src/test/resources/io/capstan/sql/session/refusals.txt");
    private static final String OBJECTS =
            """
            create table t (a int, b int, l int[]);
            create table p (a timestamptz primary key);
            create temp table scratch (a int, b int);
            create type mood as enum ();
            create materialized view m as select 1;
            create view v as select a from t;
            create function pass() returns trigger language plpgsql as 'begin return new; end';
            create trigger instead instead of insert on v for each row execute function pass()
            """;

    @Test
    void whatTheManualListsIsRefusedAsUnsupported() throws IOException {
        var db = new TestDatabase();
        db.execute(OBJECTS);
        db.execute(
                "create table q (a int primary key) with (replication = 'quorum', conflict = 'lww')");

        assertThat(Files.readAllLines(STATEMENTS))
                .filteredOn(line -> !line.startsWith("#"))
                .allSatisfy(sql -> assertThat(db.outcome(sql)).isEqualTo("0A000"));
    }

    @Test
    void everyRowOfTheManualHasStatements() throws IOException {
        List<String> areas =
                Files.readAllLines(MANUAL).stream()
                        .filter(line -> line.startsWith("| "))
                        .skip(2)
                        .map(row -> "# " + row.replaceFirst("\\W+(\\w+).*", "$1"))
                        .toList();

        assertThat(Files.readAllLines(STATEMENTS))
                .filteredOn(line -> line.startsWith("#"))
                .isEqualTo(areas);
    }
}
