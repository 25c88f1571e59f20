package io.capstan.verify.tour;

import io.capstan.core.consistency.Consistency;
import io.capstan.verify.live.LiveCluster;
import io.capstan.verify.live.LiveRunException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Sends the same requests to both sides of a partition, one after the other, to show which side
/// answers, refuses, or returns old values. After healing it compares all rows.
final class PartitionRequests implements AutoCloseable {
    private static final String ROW = "apples";
    private static final String BEFORE = "10";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// All rows of a table.
    private static final List<String> ROWS =
            Stream.concat(
                            Stream.of(ROW),
                            LongStream.range(0, TourClient.ROWS).mapToObj(TourClient::row))
                    .toList();

    private final List<TourClient> clients = new ArrayList<>();
    private final List<TourTable> tables;
    private final PartitionSides sides;
    private final Consumer<String> out;

    PartitionRequests(
            LiveCluster cluster,
            List<TourTable> tables,
            PartitionSides sides,
            Consumer<String> out) {
        this.tables = tables;
        this.sides = sides;
        this.out = out;
        for (TourTable table : tables)
            for (int node = 1; node <= cluster.size(); node++)
                clients.add(new TourClient(node, cluster.address(node), table));
    }

    /// Before the partition: writes ten apples.
    void prepare() {
        for (TourTable table : tables) putPatiently(table, ROW, BEFORE);
    }

    /// Waits until the larger side accepts writes to the table again.
    void awaitFailover(TourTable table) {
        putPatiently(table, TourClient.row(0), "cut");
    }

    /// Each attempt writes its own value, as the checkers need.
    private void putPatiently(TourTable table, String row, String value) {
        TourClient asker = at(sides.majorityNode(), table);
        long end = System.nanoTime() + PATIENCE.toNanos();
        for (int attempt = 0;
                !asker.put(TourClient.row(1), value + "." + attempt).isAnswer();
                attempt++)
            if (System.nanoTime() > end)
                throw new LiveRunException(
                        table.name() + " accepts no write at " + sides.majorityNames());
        asker.put(row, value);
    }

    /// During the partition: each side writes another number, then reads it.
    void runDuringPartition() {
        line("", "", sides.majorityNames(), "", sides.isolatedName() + ", alone", "");
        for (TourTable table : tables) {
            runOnBothSides(table.name(), table, "put 7 and 3", this::write);
            runOnBothSides("", table, "get", asker -> asker.get(ROW));
            if (!table.guarantees().policy().consistency().equals(Consistency.EVENTUAL))
                runOnBothSides("", table, "get, eventual", asker -> asker.getEventual(ROW));
        }
    }

    private ClientResult write(TourClient asker) {
        return asker.put(ROW, asker.node() == sides.isolated() ? "3" : "7");
    }

    private void runOnBothSides(
            String name,
            TourTable table,
            String words,
            Function<TourClient, ClientResult> question) {
        ClientResult there = question.apply(at(sides.majorityNode(), table));
        ClientResult alone = question.apply(at(sides.isolated(), table));
        line(
                name,
                words,
                answer(there),
                ClientResult.millis(there.tookNanos()),
                answer(alone),
                ClientResult.millis(alone.tookNanos()));
    }

    private static String answer(ClientResult told) {
        return told.description().equals(BEFORE) ? BEFORE + ", out of date" : told.description();
    }

    private void line(String... columns) {
        out.accept(
                String.format(
                                Locale.ROOT,
                                "  %-"
                                        + TourTable.nameWidth(tables)
                                        + "s%-16s%-18s%10s   %-18s%10s",
                                (Object[]) columns)
                        .stripTrailing());
    }

    /// Whether all nodes return the same value for every row of every table.
    boolean allNodesAgree() {
        return tables.stream().allMatch(this::allNodesAgree);
    }

    private boolean allNodesAgree(TourTable table) {
        List<String> first = List.of();
        for (int node = 1; node <= sides.nodes(); node++) {
            List<String> rows = rows(at(node, table));
            if (node > 1 && !rows.equals(first)) return false;
            first = rows;
        }
        return true;
    }

    private static List<String> rows(TourClient asker) {
        List<String> rows = new ArrayList<>();
        for (String row : ROWS) rows.add(asker.getEventual(row).description());
        return rows;
    }

    /// Reads all rows at every node, after the last write.
    void recordFinalReads() {
        for (TourTable table : tables) {
            table.recorder().markQuiescent();
            for (int node = 1; node <= sides.nodes(); node++) ROWS.forEach(at(node, table)::get);
        }
    }

    /// The number of apples that the table now contains.
    String apples(TourTable table) {
        return at(sides.isolated(), table).get(ROW).description();
    }

    private TourClient at(int node, TourTable table) {
        return clients.stream()
                .filter(asker -> asker.node() == node && asker.table().equals(table))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        clients.forEach(TourClient::close);
    }
}
