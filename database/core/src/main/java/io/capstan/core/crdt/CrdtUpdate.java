package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Changes to one key of a table with `conflict=crdt`, which take effect together. Removals take
/// effect first. An update is immutable; the first update of a key or field decides its type. Texts
/// with control characters other than tabs and line breaks throw [IllegalArgumentException].
///
/// ```
/// increment(1).in("visits").and(add("java").in("tags"))
/// ```
public final class CrdtUpdate {
    final List<Change> changes;
    final Optional<Bytes> context;
    final String id;

    CrdtUpdate(List<Change> changes, Optional<Bytes> context, String id) {
        this.changes = List.copyOf(changes);
        this.context = context;
        this.id = id;
    }

    private static CrdtUpdate of(Change.Kind kind, String text, long amount) {
        return new CrdtUpdate(
                List.of(new Change(kind, List.of(), text, amount)), Optional.empty(), "");
    }

    /// Adds to a counter; the amount may be negative.
    public static CrdtUpdate increment(long amount) {
        return of(Change.Kind.INCREMENT, "", amount);
    }

    /// Sets a register. Of concurrent assignments, the one that began last stays.
    public static CrdtUpdate assign(String text) {
        return of(Change.Kind.ASSIGN, text, 0);
    }

    /// Adds an element to a set. It survives every removal that has not seen this addition.
    public static CrdtUpdate add(String element) {
        return of(Change.Kind.ADD, element, 0);
    }

    /// Removes an element from a set, as far as [the context][#withContext] has seen it.
    public static CrdtUpdate remove(String element) {
        return of(Change.Kind.REMOVE, element, 0);
    }

    /// Deletes the key, or with [#in] a field, as far as [the context][#withContext] has seen it.
    public static CrdtUpdate delete() {
        return of(Change.Kind.DELETE, "", 0);
    }

    /// What a put of this JSON means, but with room for a context of any size.
    @Internal
    public static CrdtUpdate replace(String json) {
        return of(Change.Kind.REPLACE, json, 0);
    }

    /// The same changes within a field of a map; several names lead into nested maps. Throws
    /// [IllegalArgumentException] beyond 8 levels, and for the name `$mixed`.
    public CrdtUpdate in(String... fields) {
        return new CrdtUpdate(
                changes.stream().map(each -> each.in(List.of(fields))).toList(), context, id);
    }

    /// The changes of both. The context and the id are this update's, if it has them.
    public CrdtUpdate and(CrdtUpdate other) {
        List<Change> both = new ArrayList<>(changes);
        both.addAll(other.changes);
        return new CrdtUpdate(both, context.or(() -> other.context), id.isEmpty() ? other.id : id);
    }

    /// Removals remove what the read with this context saw. Without one, the client reads the key
    /// first.
    public CrdtUpdate withContext(Bytes ofRead) {
        return new CrdtUpdate(changes, Optional.of(ofRead), id);
    }

    /// Updates of a key with the same id and the same changes take effect once. So a program can
    /// repeat an update whose outcome is unknown, within the table's `version_age`.
    public CrdtUpdate withId(String unique) {
        return new CrdtUpdate(changes, context, unique);
    }

    @Internal
    public boolean lacksContext() {
        return context.isEmpty() && changes.stream().anyMatch(Change::removes);
    }

    /// The put that carries this update. Only a table with `conflict=crdt` accepts it.
    @Internal
    public Mutation.Put toPut(Bytes key) {
        return new Mutation.Put(key, CrdtUpdateCodec.encode(this), UpdateRetries.MARK);
    }

    @Override
    public String toString() {
        return changes.toString();
    }
}
