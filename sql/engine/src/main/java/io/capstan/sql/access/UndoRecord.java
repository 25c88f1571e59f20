package io.capstan.sql.access;

import io.capstan.core.Bytes;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.wire.RoleChangeCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.roles.RoleEditor;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.RoleOutcome;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// How to take back the changes of roles of a SQL transaction that has not committed yet.
///
/// It is stored as a role without rights, by the same request as the changes. Whoever settles the
/// transaction drops that role in the request with the undo, which therefore applies at most once.
///
/// @param database the one that has the transaction's outcome
public record UndoRecord(String name, String database, List<RoleChange> undo) {

    private static final String DATABASE = "database";
    private static final String UNDO = "undo";

    public static boolean isOne(Roles roles, String role) {
        return role.startsWith(Roles.UNDO_PREFIX) && roles.attributes(role).containsKey(UNDO);
    }

    public static List<UndoRecord> allIn(Roles roles) {
        return roles.all().stream()
                .map(Role::name)
                .filter(name -> isOne(roles, name))
                .map(name -> read(name, roles.attributes(name)))
                .toList();
    }

    private static UndoRecord read(String name, Map<String, String> attributes) {
        var in =
                new WireReader(
                        Bytes.wrap(Base64.getDecoder().decode(attributes.getOrDefault(UNDO, ""))));
        return new UndoRecord(
                name,
                attributes.getOrDefault(DATABASE, ""),
                Stream.generate(() -> RoleChangeCodec.INSTANCE.read(in))
                        .limit(in.count())
                        .toList());
    }

    public List<RoleChange> creation() {
        WireWriter out = new WireWriter().varint(undo.size());
        undo.forEach(change -> RoleChangeCodec.INSTANCE.write(change, out));
        return List.of(
                new RoleChange.Create(name, false),
                new RoleChange.SetAttribute(name, DATABASE, Optional.of(database)),
                new RoleChange.SetAttribute(
                        name,
                        UNDO,
                        Optional.of(Base64.getEncoder().encodeToString(out.take().toArray()))));
    }

    /// For a transaction whose session has not done so.
    public void settle(AccessPolicy policy, Database any) {
        if (new RoleOutcome(any.named(database), name).hasFailed()) rollBack(policy);
        else keep(policy, any);
    }

    void keep(AccessPolicy policy, Database any) {
        policy.settle(List.of(new RoleChange.Drop(name, false)));
        new RoleOutcome(any.named(database), name).forget();
    }

    /// Leaves out what later changes have made impossible.
    void rollBack(AccessPolicy policy) {
        var editor = new RoleEditor(policy.roles());
        List<RoleChange> changes = new ArrayList<>(List.of(new RoleChange.Drop(name, false)));
        for (RoleChange change : undo) if (editor.apply(change).isEmpty()) changes.add(change);
        policy.settle(changes);
    }
}
