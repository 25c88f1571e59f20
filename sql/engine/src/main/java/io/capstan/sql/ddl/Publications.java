package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.access.Rights;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.PublicationDdl;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// CREATE PUBLICATION and ALTER PUBLICATION. [PublicationUpkeep] checks what they lead to.
record Publications(SchemaEdit edit) {
    static final String VIA_ROOT = "publish_via_partition_root";

    void run(PublicationDdl statement) {
        TemporaryEdits.require(edit, false);
        switch (statement) {
            case PublicationDdl.Create create -> create(create);
            case PublicationDdl.SetOptions set -> setOptions(owned(set.name()), set.options());
            case PublicationDdl.ChangeMembers change ->
                    new PublicationMembers(edit, owned(change.name()))
                            .change(change.change(), change.members());
        }
    }

    private void create(PublicationDdl.Create create) {
        edit.database().store().require(Feature.PUBLICATIONS, "CREATE PUBLICATION");
        Rights rights = edit.access().rights();
        if (!edit.access().isSuperuser()
                && !rights.hasOnDatabase(rights.currentDatabase(), SqlPrivilege.CREATE))
            throw edit.access().audited(rights.currentDatabase().denial());
        if (create.isForAllTables()) requireSuperuserFor("FOR ALL TABLES");
        if (Publication.named(edit.catalog(), create.name()).isPresent())
            throw SqlErrors.of(
                    SqlState.DUPLICATE_OBJECT, "publication \"%s\" already exists", create.name());
        var blank =
                new Publication(
                        edit.newId(),
                        create.name(),
                        create.isForAllTables(),
                        EnumSet.allOf(Publication.Action.class),
                        false);
        Publication publication = withOptions(blank, create.options());
        if (!publication.suitsSlots()) requireNoSlots(publication);
        if (!create.members().schemas().isEmpty()) requireSuperuserFor("FOR TABLES IN SCHEMA");
        edit.rules().allowAll();
        edit.put(publication);
        new PublicationMembers(edit, publication)
                .change(PublicationDdl.Change.ADD, create.members());
    }

    private void requireSuperuserFor(String clause) {
        if (!edit.access().isSuperuser())
            throw edit.access().denial("must be superuser to create " + clause + " publication");
    }

    private Publication owned(ObjectName name) {
        var publication = (Publication) new ObjectLookup(edit).require(name);
        edit.rules().requireOwnerOf(publication);
        edit.rules().allowAll();
        return publication;
    }

    private void setOptions(Publication old, List<Option> options) {
        Publication publication = withOptions(old, options);
        if (old.suitsSlots() && !publication.suitsSlots()) requireNoSlots(publication);
        if (!publication.isViaRoot())
            for (PublicationTable member : publication.tables(edit.catalog())) {
                TableDefinition table = edit.table(member.tableOid());
                if (table.isPartitioned()
                        && (member.filter() != null || !member.columns().isEmpty()))
                    throw needsRoot(publication, member, table);
            }
        edit.put(publication);
    }

    /// A slot that reads it could never pass this commit. Slots do not say what they will read.
    private void requireNoSlots(Publication publication) {
        List<String> slots = edit.context().slotNames();
        if (!slots.isEmpty())
            throw SqlErrors.of(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "publication \"%s\" cannot leave out inserts, updates or deletions while the database has replication slot \"%s\"",
                            publication.name(),
                            slots.getFirst())
                    .withHint(
                            "To keep writes from subscribers, take the table out of the publication within the transaction that writes.");
    }

    private static SqlException needsRoot(
            Publication publication, PublicationTable member, TableDefinition table) {
        return SqlErrors.of(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "cannot set parameter \"%s\" to false for publication \"%s\"",
                        VIA_ROOT,
                        publication.name())
                .withDetail(
                        SqlErrors.format(
                                "The publication contains a %s for partitioned table \"%s\", which is not allowed when \"%s\" is false.",
                                member.filter() != null ? "WHERE clause" : "column list",
                                table.name(),
                                VIA_ROOT));
    }

    private static Publication withOptions(Publication old, List<Option> options) {
        Set<Publication.Action> actions = old.actions();
        boolean isViaRoot = old.isViaRoot();
        Set<String> seen = new TreeSet<>();
        for (Option option : options) {
            if (!seen.add(option.name()))
                throw new SqlException(SqlState.SYNTAX_ERROR, "conflicting or redundant options")
                        .at(option.position());
            switch (option.name()) {
                case "publish" -> actions = actionsIn(option.value());
                case VIA_ROOT -> isViaRoot = isOn(option.value());
                default ->
                        throw SqlErrors.of(
                                SqlState.SYNTAX_ERROR,
                                "unrecognized publication parameter: \"%s\"",
                                option.name());
            }
        }
        return old.withOptions(actions, isViaRoot);
    }

    private static boolean isOn(@Nullable String value) {
        return switch (value == null ? "on" : value.toLowerCase(Locale.ROOT)) {
            case "true", "on", "1" -> true;
            case "false", "off", "0" -> false;
            default ->
                    throw SqlErrors.of(
                            SqlState.SYNTAX_ERROR, "%s requires a Boolean value", VIA_ROOT);
        };
    }

    private static Set<Publication.Action> actionsIn(@Nullable String list) {
        if (list == null)
            throw new SqlException(SqlState.SYNTAX_ERROR, "publish requires a parameter");
        Set<Publication.Action> actions = new TreeSet<>();
        if (!list.isBlank())
            for (String word : list.split(",", -1)) actions.add(action(word.strip()));
        return actions;
    }

    private static Publication.Action action(String word) {
        if (!word.matches("\"[^\"]*\"|[^\\s\"]\\S*"))
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "invalid list syntax in parameter \"publish\"");
        String name =
                word.startsWith("\"")
                        ? word.substring(1, word.length() - 1)
                        : word.toLowerCase(Locale.ROOT);
        for (Publication.Action action : Publication.Action.values())
            if (action.name().toLowerCase(Locale.ROOT).equals(name)) return action;
        throw SqlErrors.of(
                SqlState.SYNTAX_ERROR,
                "unrecognized value for publication option \"publish\": \"%s\"",
                name);
    }
}
