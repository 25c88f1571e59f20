package io.capstan.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.field.Fields;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Operation;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.program.Deadline;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RequestRulesTest {
    private static Optional<String> denial(Grant held, boolean isOwnSession) {
        return RequestRules.attestationDenial(
                "ann", new Permissions(List.of(held)), "ledger", isOwnSession);
    }

    @Test
    void whoeverMayUseSomeRowsMayCheckTheirAnswers() {
        assertThat(denial(Grant.on(Privilege.READ, "ledger"), true)).isEmpty();
        assertThat(denial(new Grant(Privilege.WRITE, "ledger", Bytes.utf8("ann/")), true))
                .isEmpty();
        assertThat(denial(Grant.EVERYTHING, true)).isEmpty();
    }

    @Test
    void aGrantOnAnotherTableGetsNoAttestations() {
        assertThat(denial(Grant.on(Privilege.READ, "notes"), true).orElseThrow())
                .contains("lacks the privilege read on ledger");
    }

    private static boolean allows(Operation operation, Grant... held) {
        var options = new TreeMap<>(Map.of("partitioning", "prefix"));
        var table =
                new TableEntry(
                        new TableId(5),
                        "ledger",
                        ((PolicyCheck.Accepted) PolicyOptions.parse(options)).policy());
        Catalog catalog = new Catalog();
        catalog.update(
                CatalogKeys.table("ledger"),
                Optional.of(TableEntryCodec.INSTANCE.encode(table)),
                1);
        return refusal(catalog, table, operation, held).isEmpty();
    }

    private static Optional<Refusal> refusal(
            Catalog catalog, TableEntry table, Operation operation, Grant... held) {
        return refusal(catalog, table, operation, Fields.NONE, held);
    }

    private static Optional<Refusal> refusal(
            Catalog catalog, TableEntry table, Operation operation, Fields fields, Grant... held) {
        var request =
                new Request(
                        Requests.UNNUMBERED,
                        NodeId.client(1),
                        table.id(),
                        ShardId.NONE,
                        0,
                        Consistency.LINEARIZABLE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        operation);
        return new RequestRules(
                        "ann",
                        new Permissions(List.of(held)),
                        catalog,
                        request.withFields(fields),
                        new SqlFeedGrants(() -> Roles.INITIAL),
                        new RoleCache())
                .refusal();
    }

    @Test
    void aScanNeedsTheGrantsOfItsPartners() {
        var own = new KeyRange(Bytes.utf8("ann/a"), Bytes.utf8("ann/b"));
        var other = new KeyRange(Bytes.utf8("bob/a"), Bytes.utf8("bob/b"));
        var grant = new Grant(Privilege.READ, "ledger", Bytes.utf8("ann/"));

        assertThat(allows(scanWithPartner(own, own), grant)).isTrue();
        assertThat(allows(scanWithPartner(own, other), grant)).isFalse();
    }

    private static Operation scanWithPartner(KeyRange keys, KeyRange partner) {
        return new TransactionQuery.Read(
                new RowsToRead.Part(
                        keys, List.of(keys), false, 1, 1, Bytes.EMPTY, false, List.of(partner)),
                ReadTime.exactly(HybridTime.ZERO),
                Optional.empty());
    }

    /// The node would carry out the undo with its own rights.
    @Test
    void usersAddNoUndecidedChangeToTheChangeOfTheirPassword() {
        var system = new TableEntry(TableId.SYSTEM, "system", TablePolicy.DEFAULT);
        var change =
                new AdminOperation.ChangeRoles(
                        List.of(new RoleChange.SetPassword("ann", Optional.empty())));
        Fields undecided = Fields.NONE.with(Request.UNDECIDED_CHANGE, "u");

        assertThat(refusal(new Catalog(), system, change)).isEmpty();
        assertThat(refusal(new Catalog(), system, change, undecided)).isPresent();
    }

    @Test
    void aUserLearnsThatACopyHasReplacedItsTable() {
        var source = new TableEntry(new TableId(5), "ledger", TablePolicy.DEFAULT);
        var target = new TableEntry(new TableId(6), "ledger", TablePolicy.DEFAULT);
        var copy = new TableCopy(source, target, 1, 1, TableCopy.Stage.SWITCHED, HybridTime.ZERO);
        Catalog catalog = new Catalog();
        catalog.update(copy.key(), Optional.of(copy.encode()), 1);
        Grant read = Grant.on(Privilege.READ, "ledger");

        assertThat(refusal(catalog, source, Requests.get(Bytes.utf8("k")), read))
                .map(Refusal::reason)
                .contains(Refusal.Reason.TABLE_REPLACED);
    }

    private static Grant onPrefix(Privilege privilege, Bytes prefix) {
        return new Grant(privilege, "ledger", prefix);
    }

    @Test
    void aProgramNeedsGrantsOnAllItsKeys() {
        Bytes own = Bytes.utf8("ann/");
        Grant read = onPrefix(Privilege.READ, own);
        Grant write = onPrefix(Privilege.WRITE, own);
        ProgramCall call = ProgramCall.onPrefix(1, own, Bytes.EMPTY);
        Command command = new Command.Program(Requests.UNNUMBERED, call);
        assertThat(allows(command, read, write)).isTrue();
        assertThat(allows(command, read) || allows(command, write)).isFalse();
        assertThat(allows(new Query.Program(call), read)).isTrue();
        ProgramCall wider = new ProgramCall(1, new KeyRange(own, Bytes.utf8("b")), Bytes.EMPTY);
        assertThat(allows(new Query.Program(wider), read)).isFalse();
        assertThat(allows(new Command.Program(Requests.UNNUMBERED, wider), read, write)).isFalse();
    }

    @Test
    void aDeadlineNeedsAGrantOnItsWholePartition() {
        Bytes partition = Bytes.ofLong(1);
        Bytes key = Deadline.key(partition, Bytes.EMPTY);
        assertThat(allows(Requests.put(key, Bytes.EMPTY), onPrefix(Privilege.WRITE, key)))
                .isFalse();
        assertThat(allows(Requests.put(key, Bytes.EMPTY), onPrefix(Privilege.WRITE, partition)))
                .isTrue();
    }

    @Test
    void nobodySendsTheKeyOfAnotherSession() {
        assertThat(denial(Grant.EVERYTHING, false).orElseThrow()).contains("another session");
    }
}
