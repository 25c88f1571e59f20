package io.capstan.sql.system;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.relation.Relation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The relations of `pg_catalog` and `information_schema`.
public final class SystemCatalog {
    private static final List<SystemTable<?>> TABLES = tables();

    static final List<AddedRows> ADDED_ROWS = addedRows();

    static final List<RelationInfo> RELATIONS = TABLES.stream().map(SystemTable::info).toList();

    private static final Map<Integer, List<RelationInfo>> BY_OID = relationsBy(RelationInfo::oid);
    private static final Map<String, List<RelationInfo>> BY_NAME = relationsBy(RelationInfo::name);

    private SystemCatalog() {}

    private static <K> Map<K, List<RelationInfo>> relationsBy(Function<RelationInfo, K> key) {
        Map<K, List<RelationInfo>> groups = new LinkedHashMap<>();
        for (RelationInfo relation : RELATIONS)
            groups.computeIfAbsent(key.apply(relation), _ -> new ArrayList<>()).add(relation);
        return Collections.unmodifiableMap(groups);
    }

    static Stream<RelationInfo> withOid(int oid) {
        return BY_OID.getOrDefault(oid, List.of()).stream();
    }

    static Stream<RelationInfo> named(String name) {
        return BY_NAME.getOrDefault(name, List.of()).stream();
    }

    public static Optional<Relation> relation(String schema, String name) {
        for (SystemTable<?> table : TABLES) {
            if (table.name().equals(name) && table.schema().equals(schema)) {
                return Optional.of(table);
            }
        }
        return Optional.empty();
    }

    /// The query that calls the built-in function with this oid on its parameters.
    public static String callOf(FunctionCatalog functions, int oid) {
        return FunctionInfo.callOf(functions, oid);
    }

    private static List<SystemTable<?>> tables() {
        List<SystemTable<?>> all = new ArrayList<>(RelationTables.all());
        // Types and collations
        all.addAll(TypeTables.all());
        all.add(RangeTables.pgRange());
        all.addAll(UserTypeTables.all());

        // Routines
        all.addAll(OperatorTables.all());
        all.addAll(RoutineTables.all());

        // Triggers and views
        all.add(DisabledTrigger.pgTrigger());
        all.addAll(TriggerTables.all());

        // Tables
        all.addAll(ConstraintTables.all());
        all.addAll(PartitionTables.all());
        all.add(StatisticsObjectTables.pgStatisticExt());

        // Privileges
        all.addAll(RoleTables.all());
        all.addAll(PolicyTables.all());
        all.addAll(StandardPrivilegeViews.all());
        all.addAll(ServerTables.all());

        // Sessions
        all.addAll(StatisticsViews.all());
        all.addAll(MonitorViews.all());
        all.addAll(SlotViews.all());
        all.addAll(ProgressViews.all());
        all.addAll(StatementViews.all());
        all.add(SagaView.table());
        all.add(BatchRunView.table());
        all.add(TentativeViews.held());
        all.add(TentativeViews.sides());
        all.addAll(LargeObjectTables.all());

        // Text search
        all.addAll(SearchTables.all());

        // Others
        all.add(Dependencies.pgDepend());
        all.add(ViewRules.pgRewrite());
        all.addAll(ExtensionTables.all());
        all.addAll(PublicationTables.all());
        all.addAll(SessionViews.all());
        all.addAll(StandardUsageViews.all());
        all.addAll(SummaryViews.all());
        all.addAll(TimeZoneViews.all());
        all.addAll(StandardRelationViews.all());
        all.addAll(StandardConstraintViews.all());
        List<String> filled = all.stream().map(SystemTable::name).toList();
        EmptyTables.all().stream()
                .filter(empty -> !filled.contains(empty.name()))
                .forEach(all::add);
        return List.copyOf(all);
    }

    private static List<AddedRows> addedRows() {
        List<AddedRows> all = new ArrayList<>();
        // Types and collations
        all.addAll(UserTypeTables.addedRows());

        // Routines
        all.add(new AddedRows("pg_proc", RoutineTables::pgProc));
        all.add(new AddedRows("pg_aggregate", AggregateTables::pgAggregate));
        all.add(new AddedRows("pg_operator", AggregateTables::pgOperator));

        // Triggers and views
        all.add(new AddedRows("pg_trigger", TriggerTables::pgTrigger));
        all.add(new AddedRows("pg_proc", _ -> TriggerTables.pgProc()));
        all.add(new AddedRows("pg_constraint", TriggerTables::pgConstraint));

        // Tables

        // Text search
        all.add(new AddedRows("pg_description", SearchTables::initialComments));
        all.add(new AddedRows("pg_am", IndexClasses::pgAm));
        all.add(new AddedRows("pg_opclass", IndexClasses::pgOpclass));

        // Others
        all.add(new AddedRows("pg_attribute", HiddenColumns::all));
        all.addAll(StandardUsageViews.notNullConstraints());
        all.add(new AddedRows("pg_description", ExtensionTables::initialComments));
        return List.copyOf(all);
    }
}
