package io.capstan.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.access.RoleHistory;
import io.capstan.core.access.Roles;
import io.capstan.core.access.UndecidedChange;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableRow;
import io.capstan.core.compat.OutcomeSupplements;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A reader skips the fields of later releases.
class FieldsCodecTest {
    private static final Fields LATER = Fields.NONE.with(Field.ofText(99), "later");

    /// For a value that ends with an empty list of fields.
    private static Bytes withLaterField(Bytes row) {
        return row.slice(0, row.length() - 1).concat(FieldsCodec.INSTANCE.encode(LATER));
    }

    @Test
    void aRefusalKeepsItsKnownFactsOnItsWayToAClient() {
        Refusal sent =
                Refusal.withRetryAfter(
                                new Refusal(
                                        ErrorCode.OVERLOADED,
                                        "",
                                        LATER.with(Field.ofNumber(2), 999L)),
                                5)
                        .withMessage("busy");
        List<Envelope> supplements = new ArrayList<>();
        NodeOutcome released =
                OutcomeSupplements.split(
                        OutcomeCodec.INSTANCE.decode(OutcomeCodec.INSTANCE.encode(sent)),
                        supplements);
        var read = (Refusal) OutcomeSupplements.join(released, supplements.getFirst());

        assertThat(released).isEqualTo(new Refusal(ErrorCode.OVERLOADED, "busy"));
        assertThat(read.retryAfter()).contains(Duration.ofMillis(5));
        assertThat(read.reason()).isEqualTo(Refusal.Reason.NONE);
    }

    @Test
    void aRoleIsReadWithoutThem() {
        assertThat(
                        RoleCodec.decodeAll(
                                        Optional.of(
                                                withLaterField(RoleCodec.encodeAll(Roles.INITIAL))))
                                .all())
                .isEqualTo(Roles.INITIAL.all());
    }

    @Test
    void aPolicyIsReadWithoutThem() {
        TableRow row = TableRow.of(new TableEntry(new TableId(7), "t", TablePolicy.DEFAULT));
        assertThat(TableRow.decode(withLaterField(row.encode()))).isEqualTo(row);
    }

    @Test
    void theRowOfATableKeepsItsBytes() {
        TablePolicy policy =
                TablePolicy.DEFAULT.withProtocol("p", Trait.ofConsensusLog(), Map.of("a", "b"));
        TableRow row = TableRow.of(new TableEntry(new TableId(7), "t", policy));
        assertThat(TableRow.decode(row.encode())).isEqualTo(row);
        assertThat(row.encode().hex())
                .isEqualTo(
                        "0000000000000000000000000000000701740170030c01c0cf2401000002010800000000000c588002050101610162");
    }

    @Test
    void theRowOfRolesKeepsItsBytes() {
        var time = new HybridTime(5);
        var history =
                new RoleHistory(
                        new TreeMap<>(Map.of("root", new TreeMap<>(Map.of("t", time)))),
                        new TreeMap<>(Map.of("u", new UndecidedChange(Bytes.utf8("x"), time))));
        Bytes row =
                RoleCodec.encodeAll(
                        new Roles(
                                        Roles.INITIAL.all(),
                                        new TreeMap<>(
                                                Map.of("root", new TreeMap<>(Map.of("a", "b")))))
                                .withHistory(history));
        assertThat(RoleCodec.decodeAll(Optional.of(row)).history()).isEqualTo(history);
        assertThat(row.hex())
                .isEqualTo(
                        "000101010d010175017800000000000000050104726f6f74010000010a61646d696e6973746572012a000201050101610162020b0101740000000000000005");
    }

    @Test
    void aTableKeepsThemWhenItsProtocolChanges() {
        TablePolicy other =
                TablePolicy.DEFAULT.withProtocol("p", Trait.ofConsensusLog(), Map.of("a", "b"));
        TableRow first = TableRow.of(new TableEntry(new TableId(7), "t", TablePolicy.DEFAULT));
        TableRow second = TableRow.of(new TableEntry(new TableId(8), "u", other));
        Bytes stored = withLaterField(first.encode());
        Bytes changed = second.encodeInPlaceOf(stored);
        assertThat(TableRow.decode(changed)).isEqualTo(second);
        assertThat(first.encodeInPlaceOf(changed)).isEqualTo(stored);
    }
}
