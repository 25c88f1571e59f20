package io.capstan.cli.shard;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ShardBounds;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan shard split` and `capstan shard merge`. Both name a key of a table, or a shard.
abstract sealed class BoundsCommand implements Callable<Integer> {
    private final Terminal terminal;
    private String shownDetail = "";

    @Mixin ServerOptions server = new ServerOptions();

    @Parameters(
            paramLabel = "TABLE|SHARD",
            description = "With --at a table; without it a shard, such as s7.")
    String target = "";

    @Option(
            names = "--at",
            paramLabel = "KEY",
            description = "The key at the boundary: text, or \\x and hexadecimal digits.")
    @Nullable String at;

    BoundsCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Command(
            name = "split",
            description = "Splits a table at a key, or a shard in its middle.",
            mixinStandardHelpOptions = true)
    static final class Split extends BoundsCommand {
        Split(Terminal terminal) {
            super(terminal);
        }

        @Override
        void atKey(ShardBounds bounds, List<ShardDescriptor> shards, TableId table, Bytes key) {
            bounds.splitAt(table, key);
        }

        @Override
        void ofShard(ShardBounds bounds, ShardDescriptor shard) {
            bounds.splitInMiddle(shard);
        }
    }

    @Command(
            name = "merge",
            description = "Merges the two shards that meet at a key, or a shard and the next one.",
            mixinStandardHelpOptions = true)
    static final class Merge extends BoundsCommand {
        Merge(Terminal terminal) {
            super(terminal);
        }

        @Override
        void atKey(ShardBounds bounds, List<ShardDescriptor> shards, TableId table, Bytes key) {
            bounds.merge(
                    shards.stream()
                            .filter(shard -> shard.table().equals(table) && endsAt(shard, key))
                            .findFirst()
                            .orElseThrow(() ->
                                    refused(
                                            "no two shards of table '"
                                                    + target
                                                    + "' meet at the key "
                                                    + at
                                                    + "; see capstan shard list "
                                                    + target)));
        }

        private static boolean endsAt(ShardDescriptor shard, Bytes key) {
            Bytes routingKey = shard.partitioning().routingKey(key);
            return shard.range()
                    .until()
                    .equals(
                            shard.partitioning() == Partitioning.HASH
                                    ? routingKey.slice(0, Long.BYTES)
                                    : routingKey);
        }

        @Override
        void ofShard(ShardBounds bounds, ShardDescriptor shard) {
            bounds.merge(shard);
        }
    }

    abstract void atKey(ShardBounds bounds, List<ShardDescriptor> shards, TableId table, Bytes key);

    abstract void ofShard(ShardBounds bounds, ShardDescriptor shard);

    @Override
    public Integer call() {
        Bytes key = at == null ? null : key(at);
        if (key == null && !target.matches("s\\d+"))
            throw server.usage("name a key of '" + target + "' with --at, or a shard such as s7");
        return server.withClient(terminal, "capstan job list", client -> run(client, key));
    }

    private Bytes key(String text) {
        return KeyText.parse(text)
                .filter(key -> !key.isEmpty())
                .orElseThrow(() ->
                        server.usage(
                                "--at needs some text, or \\x and pairs of hexadecimal digits"));
    }

    private int run(CapstanClient client, @Nullable Bytes key) {
        ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
        List<ShardDescriptor> before = catalog.shards();
        TableId table =
                key == null
                        ? shard(before).table()
                        : new TableResolver(client)
                                .open(target, TableResolver.Use.AS_A_WHOLE, catalog::table)
                                .id();
        ShardBounds bounds = new ShardBounds(client, this::showProgress);
        if (key == null) ofShard(bounds, shard(before));
        else atKey(bounds, before, table, key);

        for (ShardDescriptor shard : catalog.shards())
            if (shard.table().equals(table) && hasNewBounds(shard, before))
                terminal.out().println(shard.shard() + " now holds " + ShardFormatter.range(shard));
        return ExitCode.OK;
    }

    private ShardDescriptor shard(List<ShardDescriptor> shards) {
        return shards.stream()
                .filter(shard -> shard.shard().toString().equals(target))
                .findFirst()
                .orElseThrow(
                        () -> refused("there is no shard " + target + "; see capstan shard list"));
    }

    private static boolean hasNewBounds(ShardDescriptor shard, List<ShardDescriptor> known) {
        return known.stream()
                .noneMatch(old ->
                        old.shard().equals(shard.shard()) && old.range().equals(shard.range()));
    }

    private void showProgress(Job job) {
        if (job.isUndoing() || job.detail().isEmpty() || job.detail().equals(shownDetail)) return;
        shownDetail = job.detail();
        terminal.err().println("job " + job.id() + ": " + shownDetail);
        terminal.err().flush();
    }

    private static CapstanException refused(String why) {
        return CapstanException.refused(ErrorCode.ALTER_REFUSED, why);
    }
}
