package io.capstan.acceptance.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.sql.Completions;
import io.capstan.cli.sql.ShellConnection;
import io.capstan.cli.sql.SqlCommand;
import io.capstan.cli.sql.SqlUrl;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `capstan sql` with scripts, and the completion of its shell.
abstract class SqlCommandCases {
    private static final String VALUES =
            "select 10 as n, 'a,\"b' as s, '' as e, null as z, true as b, '{\"k\": 1}'::jsonb as j";

    private record Result(int code, String out, String err) {}

    private final SqlCluster cluster;

    SqlCommandCases(SqlCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void rowsArePrintedAsTableCsvOrJson() {
        assertThat(sql(VALUES).out())
                .isEqualTo(
                        """
                          n | s    | e | z    | b | j
                        ----+------+---+------+---+----------
                         10 | a,"b |   | NULL | t | {"k": 1}
                        (1 row)
                        """);
        assertThat(sql(VALUES, "--csv").out())
                .isEqualTo("n,s,e,z,b,j\n10,\"a,\"\"b\",\"\",,t,\"{\"\"k\"\": 1}\"\n");
        assertThat(sql(VALUES, "--json").out())
                .isEqualTo(
                        """
                        {"n":10,"s":"a,\\"b","e":"","z":null,"b":true,"j":{"k": 1}}
                        """);
    }

    @Test
    void aScriptStopsAtItsFirstErrorAndPointsAtIt(@TempDir Path folder) throws IOException {
        Path script =
                Files.writeString(
                        folder.resolve("a.sql"),
                        "select 1 as a;\nselect\n  '😀', nothing;\nselect 3;");
        assertThat(sql("", "--csv", "-f", script.toString()))
                .isEqualTo(
                        new Result(
                                ExitCode.FAILED,
                                "a\n1\n",
                                script
                                        + """
                                        :2: ERROR 42703: column "nothing" does not exist
                                        LINE 3:   '😀', nothing
                                                        ^
                                        """));
    }

    @Test
    void copyDataComesFromTheScriptOrFromAPipe() {
        assertThat(
                        sql("""
                        create table word (w text primary key);
                        copy word from stdin;
                        it's
                        \\.
                        """)
                                .out())
                .isEqualTo("OK\nOK, 1 row\n");
        assertThat(sql("so\n", "-c", "copy word from stdin", "-c", "copy word to stdout").out())
                .isEqualTo("OK, 1 row\nit's\nso\n");
    }

    @Test
    void tablesAreDescribedAndCompleted() throws SQLException {
        Result result =
                sql(
                        """
                        create table city (zip int primary key, zone text default 'a');
                        create index on city (zone);
                        \\dt ci*
                        \\d city
                        """,
                        "--csv");
        assertThat(result.out())
                .as(result.err())
                .contains(
                        "public,city,table",
                        "zip,integer,not null",
                        "city_pkey,PRIMARY KEY (zip)",
                        "city_zone_idx,CREATE INDEX");
        try (var connection = new ShellConnection(SqlUrl.parse(cluster.url()), new Properties())) {
            var completions = new Completions(connection);
            assertThat(completions.suggest("SEL", 0, "SEL")).containsExactly("SELECT");
            assertThat(completions.suggest("select * from ci", 14, "ci")).containsExactly("city");
            assertThat(completions.suggest("select z from city", 7, "z"))
                    .containsExactlyInAnyOrder("zip", "zone");
        }
    }

    @Test
    void storedSettingsOverrideThoseOfTheDriver() {
        try {
            sql(
                    "alter role capstan set timezone = 'Asia/Tokyo'; alter role capstan set datestyle = German");
            assertThat(sql("reset all; select '01/02/2027'::timestamptz t", "--csv").out())
                    .isEqualTo("t\n2027-02-01 00:00:00+09\n");
        } finally {
            sql("alter role capstan reset all");
        }
    }

    @Test
    void aRestrictedScriptRunsNoShellCommand() {
        assertThat(sql("\\restrict a\nselect 1;\n\\unrestrict a\n\\x").code()).isZero();
        assertThat(sql("\\restrict a\n\\x").code()).isOne();
        assertThat(sql("\\restrict a\n\\unrestrict b").code()).isOne();
    }

    @Test
    void warningsGoToStandardError() {
        assertThat(sql("select 1 id, 2 id", "--json").err()).containsOnlyOnce("named \"id\"");
        assertThat(sql("do $$begin raise notice 'why'; raise 'x'; end$$").err())
                .startsWith("NOTICE: why");
    }

    private Result sql(String input, String... options) {
        var out = new StringWriter();
        var err = new StringWriter();
        var terminal = new Terminal(new PrintWriter(out), new PrintWriter(err), false);
        var command =
                new CommandLine(
                        new SqlCommand(
                                terminal, new ByteArrayInputStream(input.getBytes(UTF_8)), false));
        int code =
                command.execute(
                        Stream.concat(Stream.of(cluster.url()), Stream.of(options))
                                .toArray(String[]::new));
        return new Result(code, out.toString(), err.toString());
    }
}
