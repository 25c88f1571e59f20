#!/usr/bin/env bash
# jOOQ generates classes for tables, keys, types and routines, and a program uses them.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_maven org.jooq:jooq-codegen:3.21.10 org.postgresql:postgresql:42.7.15
begin_database
run_sql -f "$sources/marina.sql"
cat >jooq.xml <<END
<configuration>
  <onError>FAIL</onError>
  <jdbc><url>$jdbc_url</url><user>capstan</user></jdbc>
  <generator>
    <database><inputSchema>public</inputSchema></database>
    <target><packageName>marina</packageName><directory>generated</directory></target>
  </generator>
</configuration>
END
quietly "$JDK25/bin/java" -cp "$installed/*" org.jooq.codegen.GenerationTool jooq.xml
! grep -A 3 Exception "$work/output" || fail "a query of the generator has failed"
cat >generated/Run.java <<'END'
import static marina.Tables.*;

void main(String[] arguments) {
    var sql = org.jooq.impl.DSL.using(arguments[0], "capstan", "");
    var boat = sql.newRecord(BOATS);
    boat.setPierId(1);
    boat.setName("Skua");
    boat.setRig(marina.enums.Rig.ketch);
    boat.setPapers(org.jooq.XML.valueOf("<flag>NO</flag>"));
    boat.store();
    sql.connection(jdbc -> {
        var update = jdbc.prepareStatement("update boats set gear = ? where id = 2");
        update.setObject(1, Map.of("oars", "2"));
        update.execute();
    });
    var tern = sql.select(BOATS.piers().NAME, BOATS.SIZE).from(BOATS).where(BOATS.ID.lt(boat.getId())).fetchSingle();
    IO.println(List.of(tern.value1(), tern.value2().getBeam(), sql.fetchCount(KETCHES), PIERS.NAME.getDataType().length(),
            marina.Routines.fee(sql.configuration(), 2).getTax(), BOATS.getComment()));
}
END
quietly "$JDK25/bin/java" -cp "$installed/*" generated/Run.java "$jdbc_url"
grep -qF '[North, 3.20, 2, 40, 8, Boats in the marina]' "$work/output" || fail "the program printed $(tail -n 1 "$work/output")"
expect 'select papers, gear from boats where id = 2' '<flag>NO</flag>|"oars"=>"2"'
