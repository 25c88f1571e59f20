package io.capstan.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Where the statements of a script end.
class ScriptTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "select ';''\n;'",
                "select \"a;\"",
                "select e'''\\';'",
                "select date'\\'",
                "select $x$ $$; $x$",
                "select a$b$, $1",
                "select /* /* ; */\n; */ 1",
                "select -- ;'\n 1",
                "select (;)",
                "/*+ hint */ /* ; */ select 1",
                "begin",
                "create function begin() returns int return case when true then 1 end",
                "create procedure p() begin atomic end",
                "CREATE OR REPLACE FUNCTION f() RETURNS int BEGIN\nATOMIC select case when true then 1 end; select 2 as end; END"
            })
    void onlyABareSemicolonEndsAStatement(String statement) throws IOException {
        assertThat(split(statement + "; next")).containsExactly(statement, "next");
    }

    @Test
    void aShellCommandEndsWithItsLine() throws IOException {
        assertThat(split("\uFEFF-- note\n\\d it's\r\n;; a; /* b */; /* c */ \\q\n/* end */"))
                .containsExactly("\\d it's", "a", "\\q");
    }

    @Test
    void anUnclosedCommentIsNotDroppedSilently() throws IOException {
        assertThat(split("a; /* b; c;")).containsExactly("a", "/*");
    }

    private static List<String> split(String text) throws IOException {
        Script script = new Script("", new StringReader(text));
        List<String> pieces = new ArrayList<>();
        for (var piece = script.next(); piece != null; piece = script.next())
            pieces.add(piece.text());
        return pieces;
    }
}
