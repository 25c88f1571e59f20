package io.capstan.acceptance.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// PostgreSQL's own client programs.
abstract class PsqlAndPgbenchCases {
    private final SqlCluster cluster;

    PsqlAndPgbenchCases(SqlCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void psqlDescribesASchema() throws Exception {
        String output =
                psql(
                        """
                        create table shop (id serial primary key, name varchar(20) not null unique);
                        create table sale (shop int references shop, units int default 1 check (units > 0));
                        create index on sale (shop);
                        \\d
                        \\d shop
                        \\d+ sale
                        \\d shop_pkey
                        \\d shop_id_seq
                        \\dt+
                        \\di
                        \\ds
                        \\dv
                        \\dn
                        \\df
                        \\dT
                        \\du
                        comment on constraint shop_pkey on shop is 'the key';
                        \\dd
                        \\do ^@
                        \\dC date
                        \\dLS
                        \\l
                        """);
        assertThat(output)
                .contains(
                        "public|shop|table|",
                        "public|shop_id_seq|sequence|",
                        "public|sale_shop_idx|index|",
                        "id|integer||not null|nextval('shop_id_seq'::regclass)",
                        "name|character varying(20)||not null|",
                        "\"shop_pkey\" PRIMARY KEY, btree (id)",
                        "\"shop_name_key\" UNIQUE CONSTRAINT, btree (name)",
                        "\"sale_units_check\" CHECK (units > 0)",
                        "Referenced by:",
                        "shop_pkey|table constraint|the key",
                        "^@|text|text|boolean",
                        "date|timestamp with time zone||yes",
                        "internal|capstan|f",
                        "FOREIGN KEY (shop) REFERENCES shop(id)",
                        "Owned by: public.shop.id");
    }

    @Test
    void psqlCopiesInBothDirections() throws Exception {
        assertThat(
                        psql(
                                """
                                create table note (id int primary key, body text);
                                \\copy note from stdin csv header
                                id,body
                                1,"two
                                lines"
                                2,
                                \\.
                                \\copy (select * from note order by id) to stdout
                                """))
                .endsWith("COPY 2\n1\ttwo\\nlines\n2\t\\N\n");
    }

    @Test
    void pgbenchKeepsItsBalancesInEveryQueryMode() throws Exception {
        cluster.runProgram("pgbench -i -q", "");
        for (String mode : List.of("simple", "extended", "prepared")) {
            String command =
                    "pgbench -n -c 4 -t 15 --max-tries 100 -b tpcb-like@3 -b select-only -M "
                            + mode;
            assertThat(cluster.runProgram(command, "")).contains("actually processed: 60/60");
        }
        assertThat(
                        psql(
                                """
                                select sum(abalance) from pgbench_accounts
                                union select sum(tbalance) from pgbench_tellers
                                union select sum(bbalance) from pgbench_branches
                                union select sum(delta) from pgbench_history;
                                """))
                .endsWith("(1 row)\n");
    }

    private String psql(String script) throws Exception {
        return cluster.runProgram("psql -X -A -v ON_ERROR_STOP=1", script);
    }
}
