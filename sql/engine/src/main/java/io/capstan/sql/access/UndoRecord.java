package io.capstan.sql.access;

import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.field.Fields;
import io.capstan.core.request.Request;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.RoleChangeCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.roles.RoleEditor;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.RoleOutcome;
import java.util.ArrayList;
import java.util.List;

/// How to take back the changes of roles of a SQL transaction that has not committed yet.
///
/// It is stored as an `UndecidedChange`, by the same request as the changes. Whoever settles the
/// transaction drops it in the request with the undo, which therefore applies at most once.
///
/// @param database the one that has the transaction's outcome
public record UndoRecord(String name, String database, List<RoleChange> undo) {

    /// Begins its name. SQL gives no role such a name.
    public static final String PREFIX = "pg_undo_";

    public static List<UndoRecord> allIn(Roles roles) {
        return roles.history().undecided().entrySet().stream()
                .map(each -> read(each.getKey(), new WireReader(each.getValue().undo())))
                .toList();
    }

    private static UndoRecord read(String name, WireReader in) {
        return new UndoRecord(name, in.text(), ListCodec.read(in, RoleChangeCodec.INSTANCE));
    }

    public Fields creation() {
        WireWriter out = new WireWriter().text(database);
        ListCodec.write(undo, RoleChangeCodec.INSTANCE, out);
        return Fields.NONE
                .with(Request.UNDECIDED_CHANGE, name)
                .with(Request.UNDO_OF_CHANGE, out.take());
    }

    private Fields removal() {
        return Fields.NONE.with(Request.SETTLED_CHANGE, name);
    }

    /// For a transaction whose session has not done so.
    public void settle(AccessPolicy policy, Database any) {
        if (new RoleOutcome(any.named(database), name).hasFailed()) rollBack(policy);
        else keep(policy, any);
    }

    void keep(AccessPolicy policy, Database any) {
        policy.settle(List.of(), removal());
        new RoleOutcome(any.named(database), name).forget();
    }

    /// Leaves out what later changes have made impossible.
    void rollBack(AccessPolicy policy) {
        var editor = new RoleEditor(policy.roles());
        List<RoleChange> changes = new ArrayList<>();
        for (RoleChange change : undo) if (editor.apply(change).isEmpty()) changes.add(change);
        policy.settle(changes, removal());
    }
}
