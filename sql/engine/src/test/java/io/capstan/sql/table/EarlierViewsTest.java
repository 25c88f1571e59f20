package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import org.junit.jupiter.api.Test;

/// Views whose text had other types in an earlier release.
final class EarlierViewsTest {
    private static final String KEYSPACE = "sql.capstan";

    private final TestDatabase db = new TestDatabase();

    @Test
    void aViewKeepsTheTypesOfItsColumns() {
        db.store().setClusterVersion(13);
        db.execute("create table t as select date '2020-01-01' d, timestamp '2021-01-01' s");
        db.execute(
                "create type one as (a int); create function f() returns one return row(1)::one");
        db.execute("create view v as select 0 o, s from f(), t");
        replaceViewText("select o, nullif(d, s) s from f() o, t");

        assertThat(db.rows("table v")).containsExactly("1|2020-01-01 00:00:00");
        db.execute("alter table t rename to u");
        assertThat(db.rows("table v")).containsExactly("1|2020-01-01 00:00:00");
    }

    private void replaceViewText(String sql) {
        KvScan catalog = KvScan.ofPrefix(KEYSPACE, StorageKeys.CATALOG_ENTRIES, 100);
        for (KvPage.Entry entry : db.store().scan(catalog, null).entries())
            if (CatalogCodec.decode(entry.value()) instanceof ViewDefinition view)
                db.store().put(KEYSPACE, entry.key(), CatalogCodec.encode(view.withSql(sql)), null);
        db.store().put(KEYSPACE, StorageKeys.CATALOG_VERSION, Bytes.ofLong(1000), null);
    }
}
