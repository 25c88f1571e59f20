package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.json.JsonFields;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;

/// Values of 20 MB arrive whole wherever rows are copied.
final class SqlLargeCopiesIT extends LiveFixture {
    private final PaperMirror sink = new PaperMirror();
    private final PaperMirror feed = new PaperMirror();
    private String expected;

    @BeforeAll
    void storeAndChangeValues() throws IOException {
        String hook = sink.listen(cluster);
        found(1, "--job-hosts", hook);
        n1.sql()
                .run(
                        "create table papers (id int primary key, edition int, body text, scan bytea) partition by list (id)",
                        "create table first partition of papers for values in (1)",
                        "create table others partition of papers default with (partitioning = 'directory')",
                        "insert into papers values (1, 1, repeat('a \"page\" ' || 1, "
                                + scaled(2, 20)
                                + " * 100000), '')",
                        "insert into papers select n, 1, repeat('é' || n, 400000), decode(repeat('00ff0' || n, 400000), 'hex') from generate_series(2, 4) n",
                        "select lo_from_bytea(7, scan) from papers where id = 2");
        followFeed();
        n1.succeeds("sink create mirror --database capstan --table papers --to", hook + "/");
        n1.succeeds("backup create", file("backups"));
        n1.sql()
                .run(
                        "update papers set edition = 2 where id = 1",
                        "update papers set body = upper(body) where id = 2",
                        "update papers set id = 5 where id = 3",
                        "delete from papers where id = 4");
        expected = rowsOf("papers");
    }

    private String rowsOf(String table) {
        return n1.sql().run("select " + PaperMirror.SUMMARY + " from " + table + " order by id");
    }

    private void followFeed() {
        n1.output("feed papers --database capstan --scan --until now --cursor-file", file("cursor"))
                .lines()
                .map(JsonFields::fields)
                .forEach(feed::apply);
    }

    @Step(1)
    void aSinkDeliversThem() {
        within(120, () -> assertThat(sink.rows()).isEqualTo(expected));
        n1.succeeds("sink list");
        n1.succeeds("sink drop mirror");
    }

    @Step(2)
    void aFeedDeliversThem() {
        followFeed();
        assertThat(feed.rows()).isEqualTo(expected);
    }

    @Step(3)
    void capstanChangesReturnsThem() {
        PaperMirror mirror = new PaperMirror();
        String cursor = "scan";
        boolean hasMore = true;
        while (hasMore) {
            for (String row :
                    n1.sql(
                            "select cursor, more, change from capstan_changes('papers', '"
                                    + cursor
                                    + "')")) {
                String[] columns = row.split("\\|", 3);
                cursor = columns[0];
                hasMore = columns[1].equals("t");
                mirror.apply(JsonFields.fields(columns[2]));
            }
        }
        assertThat(mirror.rows()).isEqualTo(expected);
    }

    @Step(4)
    void anIncrementalBackupRestoresTheirTable() {
        n1.succeeds("backup create --since latest", file("backups"));
        n1.sql().run("update papers set body = ''", "select lo_unlink(7)");
        n1.succeeds(
                "backup restore-table --table papers --as earlier",
                file("backups"),
                "--url",
                "postgresql://capstan@" + n1.addressOf("sql") + "/capstan");
        assertThat(rowsOf("earlier")).isEqualTo(expected);
    }

    @Step(5)
    void itRestoresTheirDatabase() {
        n1.succeeds("backup restore --table sql.capstan --replace", file("backups"));
        assertThat(rowsOf("papers")).isEqualTo(expected);
        assertThat(n1.sql("select lo_get(7) = scan from papers where id = 2")).containsExactly("t");
        assertThat(n1.sql("check database")).isEmpty();
        assertNoDefectIsLogged();
    }
}
