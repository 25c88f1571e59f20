package io.capstan.dynamo.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.dynamo.expression.Placeholders;
import io.capstan.dynamo.expression.Update;
import io.capstan.dynamo.expression.UpdateParser;
import io.capstan.dynamo.table.ChangeStream;
import io.capstan.dynamo.table.KeySchema;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.table.Slots;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueCodec;
import io.capstan.dynamo.value.ValueType;
import io.capstan.kernel.program.RowsInMemory;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.program.WorkLimits;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Short entries that stand for much work.
class BoundedWorkTest {
    private static final WriteRules RULES =
            new WriteRules(
                    7,
                    WriteRules.FIRST_REVISION,
                    new Slots(0),
                    new KeySchema(List.of(new KeySchema.Attribute("p", ValueType.N)), List.of()),
                    List.of(),
                    new ChangeStream(5, ChangeStream.ViewType.NEW_AND_OLD_IMAGES, 0),
                    "");
    private static final Bytes SLOT = RULES.slots().prefix(0);

    private final RowsInMemory shard =
            new RowsInMemory(
                    DynamoPrograms.register(ShardPrograms.BUILT_IN).limitedTo(new WorkLimits(2)),
                    1_000_000);

    private static Item longList(int key) {
        return new Item(
                new TreeMap<>(
                        Map.of(
                                "p",
                                Value.Decimal.of(key),
                                "a",
                                new Value.ListOf(
                                        Collections.nCopies(400_000, new Value.Text(""))))));
    }

    private static Update manyAppends(String last) {
        return UpdateParser.parse(
                IntStream.range(0, 160)
                        .mapToObj(i -> "b" + i + "=list_append(a,a)")
                        .collect(Collectors.joining(",", "SET ", last)),
                new Placeholders(Map.of(), Map.of()));
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
                .getCurrentThreadAllocatedBytes();
    }

    @Test
    void anUpdateThatIsTooLargeDoesNotBuildItsLists() {
        long before = allocatedBytes();
        assertThatThrownBy(() -> manyAppends("").apply(longList(1)))
                .hasMessageContaining("exceeded the maximum allowed size");
        assertThat(allocatedBytes() - before).isLessThan(64L << 20);
    }

    /// Replicas record the message, so it must be that of earlier programs.
    @Test
    void anotherErrorOfSuchAnUpdateStillComesFirst() {
        assertThatThrownBy(() -> manyAppends(",z=q").apply(longList(1)))
                .hasMessageContaining("does not exist");
    }

    @Test
    void pendingChangesAreNumberedByTheBytesOfTheirItems() {
        shard.command(RulePrograms.install(RULES, SLOT).call());
        for (int key = 0; key < 12; key++) {
            var item =
                    new Item(
                            new TreeMap<>(
                                    Map.of(
                                            "p",
                                            Value.Decimal.of(key),
                                            "a",
                                            new Value.Text("x".repeat(400_000)))));
            store(RowKeys.item(RULES, item), ValueCodec.encode(item));
            store(RowKind.PENDING_CHANGE.forItem(RowKeys.item(RULES, item)), Bytes.EMPTY);
        }
        ProgramCall call = WriteProgram.numberWithinLimit(RULES, SLOT).call();
        assertThat(call.kind() + " " + call.arguments().hex()).isEqualTo("27 010000000000000007");
        for (int left : List.of(6, 0)) {
            shard.command(call);
            assertThat(shard.rows().keySet())
                    .filteredOn(RowKind.PENDING_CHANGE.range(SLOT)::contains)
                    .hasSize(left);
        }
    }

    private void store(Bytes key, Bytes value) {
        shard.rows().put(key, new Row(key, value, HybridTime.ofMillis(1), Bytes.EMPTY));
    }
}
