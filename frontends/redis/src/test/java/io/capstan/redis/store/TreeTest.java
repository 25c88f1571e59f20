package io.capstan.redis.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.kernel.program.RowsInMemory;
import io.capstan.kernel.program.ShardPrograms;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares trees with lists and maps, over many runs of a program that each store their pages.
class TreeTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private final Random random = new Random(1);
    private Consumer<Database> step = _ -> {};
    private final RowsInMemory shard =
            new RowsInMemory(
                    ShardPrograms.BUILT_IN.with(
                            1000,
                            (_, rows) -> {
                                Database database = new Database(rows, Database.Mode.COMMAND);
                                step.accept(database);
                                new Upkeep(database).finish(1000, Bytes.EMPTY);
                                return Bytes.EMPTY;
                            }),
                    1_000_000);

    private void run(Consumer<Tree> work) {
        step =
                database -> {
                    Value value = database.open(KEY, Type.LIST);
                    work.accept(value.tree());
                    database.save(value, "test");
                };
        shard.command(new ProgramCall(1000, RowKeys.ALL, Bytes.EMPTY));
    }

    /// Mostly short, sometimes longer than a page, and with long shared beginnings.
    private Bytes someBytes() {
        byte[] bytes =
                new byte[random.nextInt(40) == 0 ? random.nextInt(6_000) : random.nextInt(90)];
        for (int i = Math.max(0, bytes.length - 2); i < bytes.length; i++)
            bytes[i] = (byte) random.nextInt(20);
        return Bytes.wrap(bytes);
    }

    private void assertOnlyTheStateIsLeft() {
        step = _ -> {};
        for (int round = 0; round < 5; round++) shard.advance(1000);
        assertThat(shard.rows().keySet()).containsExactly(RowKeys.STATE);
    }

    @Test
    @Tag("slow")
    void aListKeepsItsOrderAndLeavesNoRows() {
        List<Bytes> model = new ArrayList<>();
        for (int round = 0; round < 300; round++) {
            int insertions = round < 150 ? 8 : 3;
            run(tree -> {
                for (int i = 0; i < 200; i++)
                    changeList(tree, model, random.nextInt(10) < insertions);
                int from = random.nextInt(model.size() + 1);
                int until = Math.min(model.size(), from + random.nextInt(100));
                List<Bytes> backward = new ArrayList<>();
                tree.scan(from, until, true, item -> backward.add(item.value()));
                assertThat(backward).isEqualTo(model.subList(from, until).reversed());
                tree.removeRange(from, until);
                model.subList(from, until).clear();
                assertThat(tree.size()).isEqualTo(model.size());
            });
            if (round % 50 == 0)
                run(tree ->
                        assertThat(tree.items(0, tree.size())).map(Item::value).isEqualTo(model));
        }
        run(tree -> {
            while (!model.isEmpty())
                assertThat(tree.removeAt(0).value()).isEqualTo(model.removeFirst());
        });
        assertOnlyTheStateIsLeft();
    }

    private void changeList(Tree tree, List<Bytes> model, boolean inserts) {
        int rank = random.nextInt(model.size() + 1);
        Bytes value = someBytes();
        if (inserts || rank == model.size()) {
            tree.insert(rank, value);
            model.add(rank, value);
        } else if (random.nextInt(4) == 0) {
            tree.set(rank, value);
            model.set(rank, value);
        } else {
            assertThat(tree.removeAt(rank).value()).isEqualTo(model.remove(rank));
        }
    }

    @Test
    void aSortedTreeFindsKeysAndRanksAndLeavesNoRows() {
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        for (int round = 0; round < 150; round++)
            run(tree -> {
                for (int i = 0; i < 100; i++) {
                    Bytes key = someBytes();
                    Bytes value = someBytes();
                    assertThat(tree.put(key, value)).isEqualTo(model.put(key, value));
                    Bytes other = Objects.requireNonNullElse(model.ceilingKey(someBytes()), key);
                    assertThat(tree.get(other)).isEqualTo(model.get(other));
                    if (i % 3 == 0) assertThat(tree.remove(other)).isEqualTo(model.remove(other));
                }
                Bytes key = someBytes();
                assertThat(tree.rankOf(key)).isEqualTo(model.headMap(key).size());
            });
        run(tree -> {
            assertThat(tree.items(0, tree.size()))
                    .map(Item::key)
                    .isEqualTo(List.copyOf(model.keySet()));
            tree.removeRange(1, tree.size());
        });
        run(tree -> tree.removeRange(0, 1));
        assertOnlyTheStateIsLeft();
    }

    @Test
    void anItemMayBeLongerThanARow() {
        byte[] large = new byte[3 << 20];
        random.nextBytes(large);
        run(tree -> tree.insert(0, Bytes.wrap(large)));
        run(tree -> assertThat(tree.at(0).value()).isEqualTo(Bytes.wrap(large)));
        run(tree -> tree.set(0, KEY));
        run(tree -> tree.removeAt(0));
        assertOnlyTheStateIsLeft();
    }
}
