package io.capstan.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The rules that the comparison with PostgreSQL's parser does not cover.
class ParserTest {
    @Tag("deep")
    @Test
    void everyClientStatementParsesAndOnlyCreateFunctionIsRefused() {
        assertThat(StatementCorpus.ofClients()).hasSize(143);
        assertThat(refusedFeatures(StatementCorpus.ofClients())).isEmpty();
    }

    @Test
    void noGrammarSampleIsRefused() {
        assertThat(refusedFeatures(StatementCorpus.ofGrammar())).isEmpty();
    }

    @Test
    void aRefusedFeatureLeavesTheOtherStatementsIntact() {
        assertThat(Parser.parse("commit;; create tablespace s location ';'; rollback"))
                .containsExactly(
                        new TransactionControl.Commit(false),
                        new Command.Unsupported("CREATE TABLESPACE", 17),
                        new TransactionControl.Rollback(false));
    }

    @Test
    void positionsCountCodePointsFromOne() {
        SqlException error = error("select '😀', from");
        assertThat(error).hasMessage("syntax error at or near \"from\"");
        assertThat(error.position()).isEqualTo(13);
    }

    @Test
    void anOperatorHasItsOwnPositionAndStartsAtItsLeftOperand() {
        Expr sum = Parser.parseExpression(" a::int + 1");
        assertThat(sum.position()).isEqualTo(9);
        assertThat(Exprs.start(sum)).isEqualTo(2);
    }

    @Test
    void aLongNameIsCutBetweenCharactersWithANotice() {
        List<Notice> notices = new ArrayList<>();
        assertThat(Parser.parse("savepoint " + "é".repeat(40), notices::add))
                .containsExactly(new TransactionControl.Savepoint("é".repeat(31)));
        assertThat(notices).extracting(Notice::state).containsExactly(SqlState.NAME_TOO_LONG);
    }

    @Test
    void escapesCannotProduceInvalidText() {
        assertThat(error("select E'\\xff'").state())
                .isEqualTo(SqlState.CHARACTER_NOT_IN_REPERTOIRE);
        assertThat(error("select E'\\0'").state()).isEqualTo(SqlState.CHARACTER_NOT_IN_REPERTOIRE);
        assertThat(error("select U&'\\d83d'")).hasMessage("invalid Unicode surrogate pair");
    }

    @Test
    void aDefaultEndsBeforeNotNullAndKeepsItsText() {
        var table = (Ddl.CreateTable) one("create table t (a int default (1 + 2) * 3 not null)");
        ColumnDefinition column = table.columns().getFirst();
        assertThat(column.notNull()).isTrue();
        assertThat(Objects.requireNonNull(column.defaultValue()).text()).isEqualTo("(1 + 2) * 3");
    }

    @Test
    void clausesOfAColumnMustNotContradictEachOther() {
        assertThat(error("create table t (a int null not null)"))
                .hasMessageStartingWith("conflicting NULL/NOT NULL");
        assertThat(error("create table t (a int default 1 default 2)"))
                .hasMessageStartingWith("multiple default values");
    }

    @Test
    void theOldCopySyntaxBecomesOptions() {
        var copy = (Command.CopyFrom) one("copy t from stdin csv delimiter as ';'");
        assertThat(copy.options())
                .map(option -> option.name() + "=" + option.value())
                .containsExactly("format=csv", "delimiter=;");
    }

    @Test
    void specialSpellingsBecomeTheNameOfTheSetting() {
        assertThat(one("set local time zone -7"))
                .isEqualTo(new Command.Set("timezone", List.of("-7"), true));
        assertThat(one("show transaction isolation level"))
                .isEqualTo(new Command.Show("transaction_isolation"));
    }

    @Test
    void aNameInAStringMayBeAReservedWord() {
        assertThat(Parser.parseQualifiedName(" User . \"A.\"\"b\"").parts())
                .containsExactly("user", "A.\"b");
        assertThatThrownBy(() -> Parser.parseQualifiedName("a.")).hasMessage("invalid name syntax");
    }

    @Test
    void renamingAColumnLeavesFunctionsTypesAndStringsAlone() {
        assertThat(StoredExpressions.renameColumn("date(t.date) > 'date'::date", "date", "Day"))
                .isEqualTo("date(t.\"Day\") > 'date'::date");
    }

    @Test
    void onlyParenthesesThatChangeNothingAreRemoved() {
        assertThat(
                        StoredExpressions.withoutRedundantParentheses(
                                "(((a > 0) OR b) AND f((c)::text, '(x)'))"))
                .isEqualTo("(a > 0 OR b) AND f(c::text, '(x)')");
    }

    private static Stream<String> refusedFeatures(List<String> texts) {
        return texts.stream()
                .flatMap(text -> Parser.parse(text).stream())
                .filter(Command.Unsupported.class::isInstance)
                .map(statement -> ((Command.Unsupported) statement).feature());
    }

    private static Statement one(String sql) {
        return Parser.parse(sql).getFirst();
    }

    private static SqlException error(String sql) {
        return catchThrowableOfType(SqlException.class, () -> Parser.parse(sql));
    }
}
