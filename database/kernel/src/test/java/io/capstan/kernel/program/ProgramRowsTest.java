package io.capstan.kernel.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class ProgramRowsTest {
    private static final HybridTime TIME = HybridTime.ofMillis(1_000);
    private final RowsInMemory stored = new RowsInMemory(ShardPrograms.BUILT_IN, 0);

    private static Bytes key(String text) {
        return Bytes.utf8(text);
    }

    private ProgramRun run(KeyRange keys, Consumer<ProgramRows> work) {
        for (String name : List.of("b", "d", "f"))
            stored.rows().put(key(name), new Row(key(name), key(name), HybridTime.ZERO));
        ShardProgram program =
                (arguments, rows) -> {
                    work.accept(rows);
                    return Bytes.EMPTY;
                };
        return ProgramRun.of(program, Bytes.EMPTY, stored, keys, TIME, ProgramBudget.COMMAND);
    }

    @Test
    void scansSeeTheProgramsOwnWritesInBothDirections() {
        List<String> seen = new ArrayList<>();
        run(
                KeyRange.ALL,
                rows -> {
                    for (String name : List.of("a", "b", "e", "g", "h"))
                        rows.put(key(name), key(name + "!"));
                    rows.delete(key("d"));
                    KeyRange range = new KeyRange(key("a"), key("h"));
                    rows.scan(range, row -> seen.add(row.value().utf8()));
                    rows.scanBackward(range, row -> seen.add(row.value().utf8()));
                });
        assertThat(String.join(" ", seen)).isEqualTo("a! b! e! f g! g! f e! b! a!");
    }

    @Test
    void aProgramCannotLeaveItsKeys() {
        KeyRange own = new KeyRange(key("c"), key("e"));
        assertThat(run(own, rows -> rows.get(key("b")))).isInstanceOf(ProgramRun.Failed.class);
        assertThat(run(own, rows -> rows.delete(key("e")))).isInstanceOf(ProgramRun.Failed.class);
        for (String until : List.of("", "g"))
            assertThat(run(own, rows -> rows.count(new KeyRange(key("c"), key(until)))))
                    .isInstanceOf(ProgramRun.Failed.class);
        assertThat(run(own, rows -> rows.count(own))).isInstanceOf(ProgramRun.Returned.class);
    }

    @Test
    void aProgramCannotCatchTheEndOfItsBudget() {
        ProgramRun run =
                run(
                        KeyRange.ALL,
                        rows -> {
                            try {
                                rows.spend(ProgramBudget.COMMAND.steps() + 1);
                            } catch (RuntimeException stop) {
                                rows.time();
                            }
                        });
        assertThat(((ProgramRun.Failed) run).isOverBudget()).isTrue();
    }

    @Test
    void deadlinesAndRandomNumbersKeepTheirBytes() {
        Deadline deadline = new Deadline(258, 3, 32, key("a"));
        assertThat(deadline.encode().hex()).isEqualTo("01000000000000010203200161");
        assertThat(Deadline.decode(deadline.encode())).contains(deadline);
        assertThat(Deadline.key(key("12345678x"), key("a")).hex())
                .isEqualTo("3132333435363738ffff6461");
        assertThat(
                        new ProgramRows(
                                        stored,
                                        KeyRange.ALL,
                                        HybridTime.ZERO,
                                        ProgramBudget.COMMAND)
                                .random())
                .isEqualTo(0xe220a8397b1dcdafL);
    }

    @Test
    void aGrantMustCoverThePrefixThatAllKeysShare() {
        assertThat(new KeyRange(key("abc"), key("abd")).commonPrefix()).isEqualTo(key("abc"));
        assertThat(new KeyRange(key("abc"), key("abe")).commonPrefix()).isEqualTo(key("ab"));
        assertThat(new KeyRange(key("abc"), Bytes.EMPTY).commonPrefix()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void aStackOverflowStopsTheReplicaOfACommandAndOnlyFailsAQuery() {
        ShardProgram program =
                (arguments, rows) -> {
                    throw new StackOverflowError();
                };
        Function<ProgramBudget, ProgramRun> run =
                budget -> ProgramRun.of(program, Bytes.EMPTY, stored, KeyRange.ALL, TIME, budget);
        assertThatThrownBy(() -> run.apply(ProgramBudget.COMMAND))
                .isInstanceOf(Invariant.Violation.class);
        assertThat(run.apply(ProgramBudget.QUERY)).isInstanceOf(ProgramRun.Failed.class);
    }
}
