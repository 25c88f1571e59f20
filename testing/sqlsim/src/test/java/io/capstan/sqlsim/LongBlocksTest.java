package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.Requests;
import io.capstan.client.net.BlockWriter;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ShardBounds;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.PackedPuts;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Blocks with more rows than any other command may have.
@Tag("slow")
class LongBlocksTest extends SimulatedSqlCases {
    private int longestBlock;

    /// Each test chooses its version.
    @BeforeEach
    @Override
    void startNodes() {
        startWorld();
    }

    @Override
    void sentBySql(NodeOperation operation) {
        if (operation instanceof Command.EvaluatedWrite block)
            longestBlock = Math.max(longestBlock, block.mutations().size());
    }

    /// The entries of the index ascend too, so they meet the rows in one block.
    private void load(SqlConnection session, String table) {
        run(
                session,
                "begin isolation level read committed",
                "create table " + table + " (id int primary key, n int unique)",
                "insert into " + table + " select i, i from generate_series(1, 4500) i",
                "commit");
        assertThat(run(session, "select count(*) from " + table)).containsExactly(4_500L);
        assertThat(run(session, "check table " + table)).isEmpty();
    }

    @Test
    void aLoadSendsThemOnlyOnceTheClusterVersionAllowsIt() {
        raiseVersion(startProcess(3), Feature.LONG_BLOCKS.since() - 1);
        SqlConnection session = connect(1);
        load(session, "earlier");
        assertThat(longestBlock).isEqualTo(Command.MAX_PARTS);

        raiseVersion(session.process(), Feature.LONG_BLOCKS.since());
        // A load does not wait to learn the version, but the next one knows it.
        pass(10);
        run(session, "reindex table earlier");
        pass(2);
        load(session, "later");
        assertThat(longestBlock).isEqualTo(PackedPuts.MAX_PUTS);
    }

    @Test
    void aNodeDividesOneThatASplitHasSpreadOverTwoShards() {
        raiseVersion(startProcess(3), Feature.LONG_BLOCKS.since());
        SqlConnection session = connect(1);
        run(session, "create table t ()");

        List<Integer> sent = new ArrayList<>();
        int stored =
                on(session.process(), () -> writeAcrossSplit(session.process().client(), sent));

        assertThat(sent).containsExactly(PackedPuts.MAX_PUTS);
        assertThat(stored).isEqualTo(PackedPuts.MAX_PUTS);
    }

    /// Returns the number of stored rows.
    private static int writeAcrossSplit(CapstanClient client, List<Integer> sent) {
        Table table = client.table(KeyspaceNames.ofDatabase("capstan"));
        BlockWriter.Sender sender =
                block -> {
                    sent.add(block.size());
                    return table.command(new Command.EvaluatedWrite(Requests.UNNUMBERED, block));
                };
        var writer = new BlockWriter(client, table, sender, () -> {});
        writer.useLongBlocks();
        Bytes prefix = Bytes.utf8("rows");
        for (int i = 0; i < PackedPuts.MAX_PUTS; i++) {
            Bytes key = prefix.concat(Bytes.ofLong(i));
            if (i == 3_000) new ShardBounds(client).splitAt(table.id(), key);
            writer.add(new Mutation.Put(key, prefix));
        }
        writer.flush();
        return client.transact(tx -> tx.scanPrefix(table, prefix)).size();
    }
}
