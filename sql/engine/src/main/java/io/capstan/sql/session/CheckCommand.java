package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TemporaryParts;
import io.capstan.sql.schema.compat.EarlierTemporaryObjects;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.write.TableCheck;
import io.capstan.sql.table.write.TableDamage;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// CHECK DATABASE and CHECK TABLE. The result has a row for each kind of damage of each index or
/// constraint, so it is empty if all is well.
final class CheckCommand implements Plan {
    /// With VERBOSE, a notice follows after so many rows and index entries.
    private static final long KEYS_PER_NOTICE = 20_000;

    private static final List<ResultColumn> COLUMNS =
            List.of(
                    column("table_name", SqlType.TEXT),
                    column("object", SqlType.TEXT),
                    column("problem", SqlType.TEXT),
                    column("count", SqlType.INT8),
                    column("example", SqlType.TEXT),
                    column("advice", SqlType.TEXT));

    private final SessionContext context;
    private final Command.Check check;
    private long keys;

    CheckCommand(SessionContext context, Command.Check check) {
        this.context = context;
        this.check = check;
    }

    private static ResultColumn column(String name, SqlType type) {
        return new ResultColumn(name, type, 0, 0);
    }

    @Override
    public Optional<List<ResultColumn>> columns() {
        return Optional.of(COLUMNS);
    }

    @Override
    public StatementResult run(@Nullable Object[] parameters) {

        List<TableDefinition> tables =
                check.tables().isEmpty()
                        ? context.names().catalog().tables().stream()
                                .filter(this::isReadableOrWarn)
                                .toList()
                        : check.tables().stream().map(this::table).distinct().toList();
        tables.forEach(this::requireRead);
        keys = 0;
        List<@Nullable Object[]> rows = new ArrayList<>();
        List<ObjectUse> lost = EarlierTemporaryObjects.usesIn(context.names().catalog());
        for (ObjectUse use : lost) addRow(use, tables, rows);
        for (int i = 0; i < tables.size(); i++) {
            TableDefinition table = tables.get(i);
            String step =
                    "checking " + table.name() + ", table " + (i + 1) + " of " + tables.size();
            report(step);
            // Its expressions cannot be bound.
            if (lost.stream().anyMatch(use -> use.relationOid() == table.oid())) continue;
            context.access()
                    .maintain(
                            table.oid(),
                            () -> new TableCheck(context, table).run(count -> advance(step, count)))
                    .forEach(problem -> rows.add(row(problem)));
        }
        report("checked " + tables.size() + (tables.size() == 1 ? " table" : " tables"));
        return StatementResult.of("CHECK", rows);
    }

    private void addRow(
            ObjectUse lost, List<TableDefinition> tables, List<@Nullable Object[]> rows) {
        SqlCatalog catalog = context.names().catalog();
        int oid =
                catalog.object(SchemaObject.class, lost.relationOid())
                        .map(SchemaObject::parentOid)
                        .orElse(lost.relationOid());
        var names = new ObjectDescriptions(catalog, List.of());
        String table =
                tables.stream()
                        .filter(each -> each.oid() == oid)
                        .map(each -> names.name(each.schemaOid(), each.name()))
                        .findFirst()
                        .orElse("");
        if (table.isEmpty() && !check.tables().isEmpty()) return;
        @Nullable Object[] row = {
            table, names.of(lost), "lost temporary object", 1L, null, EarlierTemporaryObjects.REMEDY
        };
        if (rows.isEmpty() || !Arrays.equals(row, rows.getLast())) rows.add(row);
    }

    private boolean isReadableOrWarn(TableDefinition table) {
        if (context.database()
                .temporary()
                .locks()
                .isWhole(context.names().catalog(), table.oid(), TemporaryParts::hasColumns))
            return true;
        context.settings()
                .notice(
                        Notice.warning(
                                SqlState.OBJECT_IN_USE,
                                "table \""
                                        + table.name()
                                        + "\" is not checked, because a column depends on a temporary object of another session"));
        return false;
    }

    private TableDefinition table(QualifiedName name) {
        if (context.names().find(name).orElseThrow(() -> CatalogNamespace.undefinedRelation(name))
                        instanceof TableDefinition table
                && !table.storage().isKeyValueTable()) return table;
        throw SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a SQL table", name.name());
    }

    /// The result shows values of the table, and which keys its parents lack.
    private void requireRead(TableDefinition table) {
        context.require(Need.of(SqlPrivilege.SELECT, context.names().relation(table)));
        for (ForeignKey key : table.foreignKeys()) {
            Relation parent =
                    context.names().relation(context.names().catalog().table(key.parentOid()));
            context.require(Need.of(SqlPrivilege.SELECT, parent));
        }
    }

    private void advance(String step, long count) {
        keys += count;
        if (keys % KEYS_PER_NOTICE < count) report(step);
    }

    private void report(String step) {
        if (!check.verbose()) return;
        context.settings()
                .notice(
                        Notice.of(
                                String.format(
                                        Locale.ROOT,
                                        "%s: %,d rows and index entries",
                                        step,
                                        keys)));
    }

    private static @Nullable Object[] row(TableDamage.Problem problem) {
        return new @Nullable Object[] {
            problem.table(),
            problem.object(),
            problem.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '),
            problem.count(),
            problem.example(),
            problem.advice()
        };
    }
}
