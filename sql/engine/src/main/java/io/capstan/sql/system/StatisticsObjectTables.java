package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.StatisticsObject;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// `pg_statistic_ext`, and the functions that print its definitions.
final class StatisticsObjectTables {
    private StatisticsObjectTables() {}

    static SystemTable<?> pgStatisticExt() {
        return inPgCatalog(
                        "pg_statistic_ext",
                        3381,
                        objects -> objects.catalog().objects(StatisticsObject.class).stream())
                .column("oid", SqlType.OID, StatisticsObject::oid)
                .column("stxrelid", SqlType.OID, StatisticsObject::tableOid)
                .column("stxname", SqlType.NAME, StatisticsObject::name)
                .column("stxnamespace", SqlType.OID, StatisticsObject::schemaOid)
                .constant("stxowner", SqlType.OID, Oids.OWNER)
                .column("stxstattarget", SqlType.INT4, StatisticsObject::target)
                .column("stxkeys", SqlType.INT2VECTOR, StatisticsObject::columns)
                .column(
                        "stxkind",
                        SqlType.CHAR.array(),
                        row -> row.kinds().chars().mapToObj(Character::toString).toList())
                .column(
                        "stxexprs",
                        SqlType.PG_NODE_TREE,
                        row ->
                                row.expressions().isEmpty()
                                        ? null
                                        : String.join(
                                                ", ",
                                                row.expressions().stream()
                                                        .map(StoredExpression::sql)
                                                        .toList()))
                .build();
    }

    static Optional<StatisticsObject> find(CatalogObjects objects, long oid) {
        return objects.catalog().object(StatisticsObject.class, (int) oid);
    }

    static String definition(CatalogObjects objects, StatisticsObject statistics) {
        List<String> kinds =
                IntStream.range(0, StatisticsObject.KIND_NAMES.size())
                        .filter(i ->
                                statistics.kinds().indexOf(StatisticsObject.KIND_LETTERS.charAt(i))
                                        >= 0)
                        .mapToObj(StatisticsObject.KIND_NAMES::get)
                        .toList();
        return "CREATE STATISTICS "
                + Identifiers.quote(objects.catalog().schema(statistics.schemaOid()).name())
                + "."
                + Identifiers.quote(statistics.name())
                + (kinds.isEmpty() || kinds.equals(StatisticsObject.KIND_NAMES)
                        ? ""
                        : " (" + String.join(", ", kinds) + ")")
                + " ON "
                + keys(objects, statistics)
                + " FROM "
                + objects.shortName(objects.relation(statistics.tableOid()).orElseThrow());
    }

    static String keys(CatalogObjects objects, StatisticsObject statistics) {
        TableDefinition table = objects.catalog().table(statistics.tableOid());
        return Stream.concat(
                        statistics.columns().stream()
                                .map(number -> Identifiers.quote(table.column(number).name())),
                        statistics.expressions().stream().map(each -> key(objects, each)))
                .collect(Collectors.joining(", "));
    }

    private static String key(CatalogObjects objects, StoredExpression expression) {
        Expr parsed = Parser.parseExpression(expression.sql());
        return parsed instanceof Expr.FunctionCall || parsed instanceof Expr.Conditional
                ? new DefinitionPrinter(objects, false).expression(expression.sql())
                : "(" + new DefinitionPrinter(objects, true).expression(expression.sql()) + ")";
    }
}
