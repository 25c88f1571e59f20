package io.capstan.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.field.Fields;
import io.capstan.core.request.Request;
import io.capstan.kernel.roles.RoleEditor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The invariants of users and roles.
class RoleEditorTest {
    private static final Grant ORDERS = Grant.on(Privilege.READ, "orders");

    private final RoleEditor editor = new RoleEditor(Roles.INITIAL);

    @BeforeEach
    void createAMemberOfReaders() {
        apply(
                new RoleChange.Create("ann", true),
                new RoleChange.Create("readers", false),
                new RoleChange.AddMembership("ann", "readers"),
                new RoleChange.AddGrant("readers", ORDERS));
        assertThat(editor.result().permissions("ann").grants()).containsExactly(ORDERS);
    }

    private void apply(RoleChange... changes) {
        for (RoleChange change : changes) assertThat(editor.apply(change)).isEmpty();
    }

    @Test
    void rootCannotBeLockedOut() {
        assertThat(editor.apply(new RoleChange.Drop("root", false))).isPresent();
        assertThat(editor.apply(new RoleChange.SetLogin("root", false))).isPresent();
        assertThat(editor.apply(new RoleChange.RemoveGrant("root", Grant.EVERYTHING))).isPresent();
    }

    @Test
    void anUndecidedChangeIsCreatedOnceAndSettledOnce() {
        Fields named = Fields.NONE.with(Request.UNDECIDED_CHANGE, "u");
        Fields creation = named.with(Request.UNDO_OF_CHANGE, Bytes.utf8("undo"));
        Fields removal = Fields.NONE.with(Request.SETTLED_CHANGE, "u");
        assertThat(editor.applyFields(named)).isPresent();
        assertThat(editor.applyFields(creation)).isEmpty();
        assertThat(editor.applyFields(creation)).isPresent();
        assertThat(editor.applyFields(removal)).isEmpty();
        assertThat(editor.applyFields(removal)).isPresent();
    }

    @Test
    void membershipsFormNoCycle() {
        assertThat(editor.apply(new RoleChange.AddMembership("readers", "ann"))).isPresent();
    }

    @Test
    void aNewRoleDoesNotGetTheMembersOfADroppedOne() {
        apply(
                new RoleChange.Drop("readers", false),
                new RoleChange.Create("readers", false),
                new RoleChange.AddGrant("readers", ORDERS));
        assertThat(editor.result().permissions("ann").grants()).isEmpty();
    }

    @Test
    void aRevocationRemovesNarrowerGrantsAndIsRefusedBelowAWiderOne() {
        assertThat(
                        editor.apply(
                                new RoleChange.RemoveGrant(
                                        "readers",
                                        new Grant(Privilege.READ, "orders", Bytes.utf8("eu/")))))
                .isPresent();
        apply(new RoleChange.RemoveGrant("readers", Grant.on(Privilege.READ, "*")));
        assertThat(editor.result().permissions("ann").grants()).isEmpty();
    }

    @Test
    void anExactRevocationLeavesNarrowerGrants() {
        Grant own = Grant.on(Privilege.ADMINISTER, "shop/own/*");
        apply(
                new RoleChange.AddGrant("ann", own),
                new RoleChange.AddGrant("ann", Grant.EVERYTHING),
                new RoleChange.RemoveExactGrant("ann", Grant.EVERYTHING));
        assertThat(editor.result().permissions("ann").grants()).containsExactly(own, ORDERS);
    }
}
