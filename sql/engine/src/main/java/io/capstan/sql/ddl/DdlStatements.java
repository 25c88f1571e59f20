package io.capstan.sql.ddl;

import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.ddl.compat.RuleChanges;
import io.capstan.sql.error.Notice;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.AlterTables;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.MaterializedViewDdl;
import io.capstan.sql.syntax.ObjectDdl;
import io.capstan.sql.syntax.PublicationDdl;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.TypeDdl;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.write.WriteContext;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// Passes each schema statement to the code that runs it.
public final class DdlStatements {
    private DdlStatements() {}

    /// The statement's name, as in its command tag.
    public static String command(Ddl statement) {
        return switch (statement) {
            case Ddl.CreateTable _ -> "CREATE TABLE";
            case Ddl.CreateTableAs _ -> "CREATE TABLE AS";
            case Ddl.CreateIndex _ -> "CREATE INDEX";
            case Ddl.CreateView _ -> "CREATE VIEW";
            case Ddl.CreateSequence _ -> "CREATE SEQUENCE";
            case Ddl.CreateSchema _ -> "CREATE SCHEMA";
            case Ddl.CreateDatabase _ -> "CREATE DATABASE";
            case Ddl.AlterTable alter -> "ALTER " + alter.kind();
            case Ddl.AlterSequence _ -> "ALTER SEQUENCE";
            case Ddl.Rename rename -> "ALTER " + rename.kind();
            case Ddl.Drop drop -> "DROP " + drop.kind();
            case Ddl.Open open -> open.command();
            case Ddl.Reindex _ -> "REINDEX";
            case Ddl.Truncate _ -> "TRUNCATE TABLE";
            case Ddl.Comment _, Ddl.CommentOnColumn _, Ddl.CommentOnConstraint _ -> "COMMENT";
        };
    }

    /// Whether a rollback undoes the statement. It does not for whole databases and policies.
    public static boolean isTransactional(Ddl statement, ProtocolRegistry protocols) {
        return !(concernsWholeDatabase(statement)
                || statement instanceof AlterTables
                || (statement instanceof Ddl.AlterTable alter
                        && PolicyAlteration.handles(alter, protocols)));
    }

    /// Whether it creates, renames or drops one, and so changes nothing in the session's catalog.
    public static boolean concernsWholeDatabase(Ddl statement) {
        return statement instanceof Ddl.CreateDatabase
                || (statement instanceof Ddl.Rename rename
                        && rename.kind() == Ddl.ObjectKind.DATABASE)
                || (statement instanceof Ddl.Drop drop && drop.kind() == Ddl.ObjectKind.DATABASE);
    }

    /// Runs the statement and returns its command tag.
    public static String run(
            Ddl statement, WriteContext context, SessionAccess access, Consumer<Notice> notices) {
        SqlTransaction transaction = context.transaction();
        if (statement instanceof Ddl.Drop drop && drop.kind() == Ddl.ObjectKind.DATABASE)
            Databases.awaitBackups(transaction.database(), drop);
        return transaction
                .schema()
                .runSchemaStatement(
                        admitsOthers(statement),
                        () ->
                                new TemporaryEdits(statement, context, access, notices)
                                        .run(edit ->
                                                transaction
                                                        .schema()
                                                        .runEdits(() -> apply(statement, edit))));
    }

    /// The others can reach any number of tables, so a queue spares them deadlocks.
    private static boolean admitsOthers(Ddl statement) {
        return switch (statement) {
            case Ddl.CreateSchema _, Ddl.CreateDatabase _ -> true;
            case AlterTables _ -> false;
            case ObjectDdl.DropObjects drop ->
                    drop.names().getFirst().kind().naming() == SchemaObjectKind.Naming.ON_RELATION;
            case TypeDdl.CreateEnum _,
                    TypeDdl.CreateDomain _,
                    TypeDdl.CreateComposite _,
                    TypeDdl.AddLabel _,
                    ObjectDdl.CreateExtension _,
                    ObjectDdl.CommentOnObject _,
                    ObjectDdl.MoveRelation _,
                    AccessDdl.ChangePrivileges _ ->
                    true;
            case Ddl.Open open ->
                    !(open instanceof ObjectDdl
                            || open instanceof TypeDdl
                            || open instanceof PublicationDdl
                            || open instanceof AccessDdl);
            case Ddl.Drop drop -> drop.kind() != Ddl.ObjectKind.SCHEMA;
            case Ddl.Rename rename -> rename.kind() != Ddl.ObjectKind.SCHEMA;
            case Ddl.Comment comment -> isRelation(comment.kind());
            case Ddl.CreateTable _,
                    Ddl.CreateTableAs _,
                    Ddl.CreateIndex _,
                    Ddl.CreateView _,
                    Ddl.CreateSequence _,
                    Ddl.AlterTable _,
                    Ddl.AlterSequence _,
                    Ddl.Reindex _,
                    Ddl.Truncate _,
                    Ddl.CommentOnColumn _,
                    Ddl.CommentOnConstraint _ ->
                    true;
        };
    }

    private static boolean isRelation(Ddl.ObjectKind kind) {
        return kind != Ddl.ObjectKind.SCHEMA && kind != Ddl.ObjectKind.DATABASE;
    }

    private static String apply(Ddl statement, SchemaEdit edit) {
        OptionalLong selectedRows = OptionalLong.empty();
        switch (statement) {
            case Ddl.CreateTable create ->
                    new TableCreation(edit).create(new DumpedPolicies(edit).resolve(create));
            case Ddl.CreateTableAs create ->
                    selectedRows = new TableCreation(edit).createFromQuery(create);
            case Ddl.CreateIndex create -> new Indexes(edit).create(create);
            case Ddl.CreateView create -> new Views(edit).create(create);
            case Ddl.CreateSequence create -> new SequenceChanges(edit).create(create);
            case Ddl.CreateSchema create -> new Schemas(edit).create(create);
            case Ddl.CreateDatabase create -> new Databases(edit).create(create);
            case Ddl.AlterTable alter -> TableAlteration.run(alter, edit);
            case Ddl.AlterSequence alter -> new SequenceChanges(edit).alter(alter);
            case Ddl.Rename rename -> new Renames(edit).rename(rename);
            case Ddl.Drop drop -> new DropStatement(edit, drop).run();
            case MaterializedViewDdl.Create create ->
                    selectedRows = new MaterializedViews(edit).create(create);
            case Ddl.Open open -> OpenStatements.run(open, edit);
            case Ddl.Reindex reindex -> new Reindexing(edit, reindex).run();
            case Ddl.Truncate truncate -> new Truncation(edit).run(truncate);
            case Ddl.Comment comment -> new Comments(edit).set(comment);
            case Ddl.CommentOnConstraint comment -> new Comments(edit).set(comment);
            case Ddl.CommentOnColumn comment -> new Comments(edit).set(comment);
        }
        TypeRules.checkSizes(edit.changes());
        new RuleChanges(edit).markNewNames();
        new TypeMentions(edit, edit.namesBefore()).update();
        new PublicationUpkeep(edit).run();
        new VectorIndexes(edit).dropSpares();
        new StorageUpdate(edit).run();
        stopReplacedTables(edit);
        new Comments(edit).removeOrphans();
        new DefaultGrants(edit).adoptNewObjects();
        new Policies(edit).followRenames();
        new StoredCalls(edit, edit.namesBefore()).keep();
        return selectedRows.isPresent() ? "SELECT " + selectedRows.getAsLong() : command(statement);
    }

    private static void stopReplacedTables(SchemaEdit edit) {
        List<TableDefinition> changed =
                edit.changes().withAffected().earlier(TableDefinition.class);
        if (changed.stream().anyMatch(TableDefinition::hasCells))
            AvailableWrites.of(edit.context().transaction())
                    .stopped()
                    .stopIfReplaced(edit.namesBefore().catalog(), changed, edit::notice);
    }
}
