package io.capstan.sql.system;

import io.capstan.core.Bytes;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `pg_largeobject_metadata` and `pg_largeobject`. Their rows are computed in memory, within the
/// node's limit.
final class LargeObjectTables {
    private static final int PAGE_BYTES = 2048;
    private static final int ROW_HEAP_BYTES = 320;

    private record Page(long oid, int number, Bytes data) {}

    private LargeObjectTables() {}

    static List<SystemTable<?>> all() {
        return List.of(
                SystemTable.inPgCatalog(
                                "pg_largeobject_metadata",
                                2995,
                                catalog -> objects(catalog.session()).stream())
                        .column("oid", SqlType.OID, LargeObject::oid)
                        .column(
                                "lomowner",
                                SqlType.OID,
                                object -> RoleGraph.oid(object.access().owner()))
                        .lookup(
                                "lomacl",
                                TypeNames.find("_aclitem").orElseThrow(),
                                LargeObjectTables::privileges)
                        .build(),
                pageTable(LargeObjectTables::objects));
    }

    /// The part of `pg_largeobject` with these values in `loid`.
    static SystemTable<?> pagesOf(Set<Object> oids) {
        return pageTable(session ->
                oids.stream()
                        .map(Long.class::cast)
                        .filter(oid -> oid >>> Integer.SIZE == 0)
                        .flatMap(oid -> session.largeObjects().find(oid).stream())
                        .toList());
    }

    private static SystemTable<Page> pageTable(Function<SystemSession, List<LargeObject>> objects) {
        return SystemTable.inPgCatalog(
                        "pg_largeobject",
                        2613,
                        catalog ->
                                pages(catalog.session(), objects.apply(catalog.session())).stream())
                .column("loid", SqlType.OID, Page::oid)
                .column("pageno", SqlType.INT4, Page::number)
                .column("data", SqlType.BYTEA, Page::data)
                .build();
    }

    private static List<LargeObject> objects(SystemSession session) {
        List<LargeObject> all = new ArrayList<>();
        session.largeObjects()
                .forEach(object -> {
                    all.add(object);
                    session.reserveValue((long) ROW_HEAP_BYTES * all.size());
                });
        return all;
    }

    private static @Nullable ArrayValue privileges(CatalogObjects catalog, LargeObject object) {
        List<AclItem> items = object.access().items();
        return items == null ? null : AclText.array(items, catalog.session().access().roles());
    }

    private static List<Page> pages(SystemSession session, List<LargeObject> all) {
        if (!all.isEmpty() && !session.access().isSuperuser())
            throw session.access().denial("permission denied for table pg_largeobject");
        session.reserveValue(
                all.stream().mapToLong(object -> ROW_HEAP_BYTES + 2L * object.length()).sum());
        List<Page> pages = new ArrayList<>();
        for (LargeObject object : all) {
            Bytes data = session.contentOf(object);
            for (int from = 0; from < data.length(); from += PAGE_BYTES)
                pages.add(
                        new Page(
                                object.oid(),
                                from / PAGE_BYTES,
                                data.slice(from, Math.min(data.length(), from + PAGE_BYTES))));
        }
        return pages;
    }
}
