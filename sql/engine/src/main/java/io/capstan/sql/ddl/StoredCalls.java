package io.capstan.sql.ddl;

import io.capstan.sql.ddl.compat.EarlierBindings;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TextMeaning;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps a new or renamed routine or operator from changing what stored texts call.
///
/// A text with `Bindings` does not see it. One from before cluster version 14 gets its bindings
/// here, from the catalog as it was. What remains is refused: any change below that version, and a
/// collision between two routines that one text calls.
record StoredCalls(SchemaEdit edit, CatalogNamespace before) {
    /// Called after the statement has made all its edits.
    void keep() {
        for (SchemaObject object :
                edit.catalog().changesSince(before.catalog()).later(SchemaObject.class))
            if (!callForm(object)
                    .equals(callForm(before.catalog().entry(object.oid()).orElse(null))))
                for (CatalogEntry user : before.catalog().usersOf(CatalogEntry.class, object.oid()))
                    if (user.oid() != object.oid()) keep(user, object);
    }

    /// What decides the calls that an object can take, as far as a statement can change it.
    private static List<Object> callForm(@Nullable CatalogEntry entry) {
        return switch (entry) {
            case RoutineDefinition routine ->
                    List.of(
                            routine.schemaOid(),
                            routine.name(),
                            routine.parameters().stream()
                                    .map(each ->
                                            List.of(
                                                    each.name(),
                                                    each.mode(),
                                                    each.defaultSql() != null))
                                    .toList());
            case OperatorDefinition operator -> List.of(operator.schemaOid());
            case null, default -> List.of();
        };
    }

    private void keep(CatalogEntry user, SchemaObject rival) {
        if (textsOf(user.oid()).stream().noneMatch(text -> mayCall(text, rival))) return;
        List<StoredText> old = StoredText.in(user, before.catalog());
        boolean hasCalls =
                old.stream().anyMatch(text -> !TextMeaning.of(text, before).callees().isEmpty());
        if (hasCalls || !callSame(old, textsOf(user.oid())))
            new EarlierBindings(edit, before).record(user.oid(), old);
        if (callSame(old, textsOf(user.oid()))) return;
        var descriptions = edit.context().names().descriptions();
        throw SqlException.unsupported(
                        "an overload of "
                                + rival.name()
                                + " that changes a call in "
                                + descriptions.of(user))
                .withHint(
                        "Choose another name, or drop what has the call and create it again afterwards.");
    }

    private List<StoredText> textsOf(int oid) {
        return edit.catalog()
                .entry(oid)
                .map(entry -> StoredText.in(entry, edit.catalog()))
                .orElse(List.of());
    }

    private static boolean mayCall(StoredText text, SchemaObject callee) {
        return text.bindings().areRecorded()
                ? text.bindings().objects().contains(callee.oid())
                : EarlierBindings.mayCall(text, callee);
    }

    private boolean callSame(List<StoredText> old, List<StoredText> now) {
        for (int i = 0; i < old.size(); i++) {
            TextMeaning was = TextMeaning.of(old.get(i), before);
            if (was.error() == null
                    && !TextMeaning.of(now.get(i), edit.context().names()).callsSameAs(was))
                return false;
        }
        return true;
    }
}
