package io.capstan.zookeeper.tree;

import static io.capstan.zookeeper.tree.TreeInMemory.CALLER;
import static io.capstan.zookeeper.tree.TreeInMemory.creation;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.zookeeper.call.Acl;
import io.capstan.zookeeper.call.Code;
import io.capstan.zookeeper.call.Identity;
import io.capstan.zookeeper.call.NodeStat;
import io.capstan.zookeeper.call.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Logs store the program's arguments, so later releases must give the same outputs and rows.
class StoredFormatTest {
    private static final Path GOLDEN =
            Path.of("../../frontends/zookeeper/src/test/resources/tree-15.txt");

    @Test
    void argumentsOutputsAndRowsAreTheGoldenBytes() throws IOException {
        var tree = new TreeInMemory();
        List<Step> steps = new ArrayList<>();
        for (Step.Life life : Step.Life.values()) steps.add(creation("/" + life, life));
        for (Step.Part part : Step.Part.values()) steps.add(new Step.Read(part, "/"));
        steps.addAll(
                List.of(
                        creation("/CONTAINER/n-", Step.Life.PERSISTENT),
                        new Step.Delete("/CONTAINER/n-0000000000", 0),
                        new Step.SetData(
                                "/PERSISTENT",
                                Bytes.utf8("x".repeat(Znode.MAX_INLINE_BYTES + 1)),
                                0),
                        new Step.SetAcl(
                                "/TTL",
                                new Acl(
                                        List.of(
                                                new Acl.Entry(
                                                        Acl.READ,
                                                        new Identity("ip", "10.0.0.0/8")))),
                                0),
                        new Step.Check("/TTL", 1),
                        new Step.Fail(Code.NO_AUTH),
                        new Step.Import(
                                "/old",
                                Bytes.utf8("o"),
                                Acl.OPEN,
                                new NodeStat(1, 2, 3, 4, 5, 6, 7, 0, 1, 0, 8)),
                        new Step.Renew(),
                        new Step.Connect(
                                CALLER.session(),
                                Bytes.utf8("digest"),
                                Bytes.utf8("ann"),
                                9,
                                false)));
        List<String> lines = new ArrayList<>();
        for (Step step : steps) {
            ProgramCall call = TreeInMemory.call(CALLER, step);
            lines.add(call.arguments().hex() + " gives " + tree.rows.command(call).hex());
        }
        tree.rows.rows().forEach((key, row) -> lines.add(key.hex() + " has " + row.value().hex()));

        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(GOLDEN));
    }
}
