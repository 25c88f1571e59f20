import io.capstan.client.Asks;
import io.capstan.client.Wish;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientBuilder;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Mutation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Counts all rows of three tables up, round after round, and checks each step. It compiles against
 * every released client.
 *
 * <p>Arguments: the file that ends it, a hash table, a range table, a directory table, and
 * HOST:PORT of the nodes.
 */
@SuppressWarnings("deprecation") // the first release has only the former names
public class CountingClient {
    private static final int ROWS = 40;
    private static final Wish OWN_WRITES = Wish.at(Consistency.CAUSAL);

    public static void main(String[] arguments) {
        ClientBuilder builder = CapstanClient.builder().deadline(Duration.ofSeconds(60));
        for (int i = 4; i < arguments.length; i++) builder.contact(arguments[i]);
        try (CapstanClient client = builder.build()) {
            Table hashed = client.table(arguments[1]);
            Table ordered = client.table(arguments[2]);
            Table partitioned = client.table(arguments[3]);
            int round = 0;
            for (; !Files.exists(Path.of(arguments[0])); round++) {
                countOneByOne(hashed, round);
                countInOneCommand(ordered, round);
                if (round % 2 == 0) countOneByOne(partitioned, round);
                else countInOneCommand(partitioned, round);
                mustAllBe(partitioned, round);
                mustAllBe(hashed, round);
                mustAllBe(ordered, round);
                must("catalog", client.shards().size() >= client.tables().size());
                must("nodes", !client.nodes().isEmpty());
                System.out.println("round " + round);
            }
            System.out.println("all kept in " + round + " rounds");
        }
    }

    /** A retry that was applied twice would find its own value, and fail. */
    private static void countOneByOne(Table table, int round) {
        Optional<Bytes> before = round == 0 ? Optional.empty() : Optional.of(value(round - 1));
        for (int row = 0; row < ROWS; row++) {
            must("count of row " + row, table.compareAndSet(key(row), before, value(round)));
            Bytes read = table.get(key(row), OWN_WRITES).orElseThrow().value();
            must("own write of row " + row, read.equals(value(round)));
        }
    }

    private static void countInOneCommand(Table table, int round) {
        List<Mutation> puts = new ArrayList<>();
        for (int row = 0; row < ROWS; row++) puts.add(new Mutation.Put(key(row), value(round)));
        table.command(Asks.operation(List.of(), puts)).toCompletableFuture().join();
    }

    private static void mustAllBe(Table table, int round) {
        List<Bytes> values = new ArrayList<>();
        table.scan(Bytes.EMPTY, Bytes.EMPTY, OWN_WRITES, row -> values.add(row.value()));
        must(
                "scan of " + table.name() + ": " + values,
                values.size() == ROWS && values.stream().allMatch(value(round)::equals));
    }

    private static Bytes key(int row) {
        return Bytes.utf8("row" + (10 + row) + "/n");
    }

    private static Bytes value(int round) {
        return Bytes.utf8(Integer.toString(round));
    }

    private static void must(String what, boolean holds) {
        if (!holds) throw new AssertionError(what);
    }
}
