package io.capstan.sql.session;

import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.syntax.CreateTrigger;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.Statement;
import java.util.Comparator;
import java.util.Objects;

/// Runs the statements inside CREATE SCHEMA, with the new schema first in the search path. As in
/// PostgreSQL, they run by kind, so that a view can name a table that is written after it.
record SchemaElements(EngineSession session, Ddl.CreateSchema schema) {
    /// Without a name of its own, a schema gets that of its owner.
    static Ddl.CreateSchema named(Ddl.CreateSchema create, SessionAccess access) {
        RoleName owner = create.owner();
        return owner == null || !create.name().isEmpty()
                ? create
                : new Ddl.CreateSchema(
                        access.roles().shown(access.resolve(owner)),
                        create.ifNotExists(),
                        create.elements(),
                        owner);
    }

    void run() {
        if (schema.elements().isEmpty()) return;
        schema.elements().forEach(this::requireInSchema);
        SessionAccess access = session.context().access();
        String owner =
                access.resolve(Objects.requireNonNullElse(schema.owner(), RoleName.CURRENT_USER));
        Settings settings = session.context().settings();
        Settings.Snapshot before = settings.snapshot();
        String path = settings.get(Setting.SEARCH_PATH);
        settings.set(
                Setting.SEARCH_PATH.sqlName(),
                Identifiers.quote(schema.name()) + (path.isBlank() ? "" : ", " + path),
                true);
        try {
            for (Statement element :
                    schema.elements().stream()
                            .sorted(Comparator.comparingInt(SchemaElements::rank))
                            .toList()) {
                var _ =
                        access.as(
                                owner,
                                () ->
                                        new StatementPlanner(session, null)
                                                .plan(element)
                                                .run(new Object[0]));
            }
        } finally {
            settings.restore(before);
        }
    }

    private static int rank(Statement element) {
        if (element instanceof Ddl.CreateSequence) return 0;
        if (element instanceof Ddl.CreateTable) return 1;
        if (element instanceof Ddl.CreateView) return 2;
        return element instanceof Ddl.CreateIndex ? 3 : 4;
    }

    private void requireInSchema(Statement element) {
        String named =
                switch (element) {
                    case Ddl.CreateSequence create -> create.name().schema();
                    case Ddl.CreateTable create -> create.name().schema();
                    case Ddl.CreateView create -> create.name().schema();
                    case Ddl.CreateIndex create -> create.table().schema();
                    case CreateTrigger create -> create.relation().schema();
                    default -> null;
                };
        if (named == null || named.equals(schema.name())) return;
        if (named.equals(SchemaDefinition.TEMPORARY_ALIAS))
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "cannot create temporary relation in non-temporary schema");
        throw SqlErrors.of(
                SqlState.INVALID_SCHEMA_DEFINITION,
                "CREATE specifies a schema (%s) different from the one being created (%s)",
                named,
                schema.name());
    }
}
