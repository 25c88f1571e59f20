package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.OperatorClass;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.SqlType;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Indexes that sort by code point in a database with a locale.
class PatternIndexTest {
    private final TestDatabase shop;

    PatternIndexTest() {
        var admin = new TestDatabase();
        admin.execute("create database shop locale_provider icu icu_locale 'sv'");
        shop = admin.connect("shop");
        shop.execute(
                """
                create table t (id int primary key, w varchar(20));
                insert into t select i, coalesce(('{a,Ab,ab,aB,az,aä,B,capstan}'::text[])[i], 'x' || i) from generate_series(1, 1000) i;
                analyze t
                """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "(w varchar_pattern_ops) | where w like 'a%' order by w",
                "(w text_pattern_ops desc, id) | where w ~ '^az' or w like 'B%' order by w",
                "(w text_pattern_ops) | where w in ('B', 'a') order by w",
                "(w text_pattern_ops) | where w in ('B', 'a') order by w collate \"C\"",
                "(w text_pattern_ops) | order by w collate \"C\" limit 3",
                "(w text_pattern_ops) where id > 0 | where w = 'ab' and id > 0",
                "(upper(w) text_pattern_ops) | where upper(w::text) like upper('a%') order by id",
                "(w collate \"C\") | where w like 'a%' order by w",
                "(w) | where w = current_user",
                "(w) | where w = any (array[current_user::text, 'B', 'a']) order by w"
            })
    void anIndexFindsTheRowsOfAScanAndReadsFew(String key, String clauses) {
        List<String> scanned = shop.rows("select * from t " + clauses);
        shop.execute("create index on t " + key);
        long before = shop.store().rowsRead();
        assertThat(shop.rows("select * from t " + clauses)).isNotEmpty().isEqualTo(scanned);
        assertThat(shop.store().rowsRead() - before).isLessThan(100);
    }

    @Test
    void rangesAndOrdersKeepTheLocale() {
        shop.execute("create index on t (w text_pattern_ops)");
        assertThat(shop.rows("select w from t where w between 'aä' and 'B' order by w limit 5"))
                .containsExactly("aä", "B");
        assertThat(shop.rows("select min(w) from t")).containsExactly("a");
    }

    @Test
    void aChangeOfTheCollationRebuildsTheIndex() {
        shop.execute("create unique index on t (w text_pattern_ops)");
        for (String collation : List.of("sv-x-icu", "default")) {
            shop.execute("alter table t alter w type text collate \"" + collation + '"');
            assertThat(shop.outcome("insert into t values (0, 'ab')")).isEqualTo("23505");
        }
    }

    @Test
    void aNamedCollationKeepsTheKeysOfEarlierReleases() {
        SqlType type =
                SqlType.TEXT.withCollation(
                        BuiltInCollation.find(each -> each.name().equals("sv-x-icu"))
                                .orElseThrow()
                                .collation());
        var patterns = new OperatorClass(IndexMethod.BTREE, "text_pattern_ops", false);
        assertThat(IndexDefinition.Part.ascending(1).with(patterns).keyType(type)).isEqualTo(type);
    }
}
