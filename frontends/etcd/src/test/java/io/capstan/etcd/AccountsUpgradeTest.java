package io.capstan.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.access.Roles;
import io.capstan.core.format.Feature;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Mutation;
import io.capstan.core.wire.RoleCodec;
import io.capstan.etcd.message.Auth;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.space.SpaceLimits;
import io.capstan.node.version.ProgramVersions;
import io.capstan.serving.store.OwnTable;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.World;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The accounts of an insecure cluster get their new form without a change.
@Tag("slow")
class AccountsUpgradeTest {
    private static final Bytes KEY = Bytes.utf8("accounts");

    private final SimulatedEtcd etcd =
            new SimulatedEtcd(1, SpaceLimits.NONE, AccountsUpgradeTest::beforeFields);

    private static void beforeFields(World world) {
        world.scheduler()
                .at(
                        world.now(),
                        () -> {
                            world.node(1)
                                    .install(
                                            new ProgramVersions(
                                                    SupportedVersions.OF_THIS_PROGRAM, 14));
                            world.node(1).crash(FaultKind.CRASH, 0, 1);
                        });
    }

    private boolean haveFieldsAfterUse() {
        assertThat(etcd.call("Auth/UserList", new Header.Empty(), Auth.UsersResponse.class).users())
                .containsExactly("ann");
        etcd.pass(1);
        Bytes row = etcd.cluster.await(table().get(KEY)).orElseThrow().value();
        return RoleCodec.hasFields(row.slice(1, row.length()));
    }

    private OwnTable table() {
        return new OwnTable(etcd.node(), "etcd-accounts", 1);
    }

    private void addAnn() {
        var ann = new Auth.UserAddRequest("ann", "", new Auth.UserOptions(true));
        assertThat(etcd.error("Auth/UserAdd", ann)).isEmpty();
    }

    @Test
    void aNodeThatHasNotHeardOfTheUpgradeKeepsTheirNewForm() {
        Bytes upgraded = Bytes.utf8("o").concat(RoleCodec.encodeAll(new Roles(List.of())));
        etcd.cluster.await(table().write(List.of(), List.of(new Mutation.Put(KEY, upgraded))));
        etcd.pass(1);
        addAnn();
        assertThat(haveFieldsAfterUse()).isTrue();
    }

    @Test
    void theirFirstUseAfterTheUpgradeRewritesThem() {
        addAnn();
        assertThat(haveFieldsAfterUse()).isFalse();
        etcd.administer(new AdminOperation.RaiseVersion(Feature.TAGGED_FIELDS.since()));
        etcd.pass(4);
        assertThat(haveFieldsAfterUse()).isTrue();
        assertThat(haveFieldsAfterUse()).as("read in the new form").isTrue();
    }
}
