package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.ConfigurationBody;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.Entry;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.PartCodecs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Converts between batches and entries of the node's log.
///
/// For example, a batch of two commands after index 7 becomes the entries 8 and 9, and entry 10,
/// which has the batch's header and its reads. A crash may leave 8 and 9 alone: that is no batch.
final class BatchEntries {
    /// A batch keeps its entries through all views, and equal states must have equal terms.
    static final long TERM = 1;

    private BatchEntries() {}

    static List<Entry> of(Batch batch, long afterIndex) {
        List<Entry> entries = new ArrayList<>(batch.entries());
        for (Bytes command : batch.commands())
            add(entries, batch, afterIndex, Entry.Kind.COMMAND, command);
        batch.descriptor()
                .map(next -> new ConfigurationBody(next, Optional.empty()).encode())
                .ifPresent(body -> add(entries, batch, afterIndex, Entry.Kind.CONFIGURATION, body));
        WireWriter header =
                new WireWriter(64)
                        .varint(batch.sequence())
                        .raw(batch.parent())
                        .varint(batch.firstView());
        ListCodec.write(batch.reads(), PartCodecs.DIGEST, header);
        add(entries, batch, afterIndex, Entry.Kind.NOOP, header.take());
        return entries;
    }

    private static void add(
            List<Entry> entries, Batch batch, long afterIndex, Entry.Kind kind, Bytes body) {
        HybridTime stamp = new HybridTime(batch.stamp().value() + entries.size());
        entries.add(new Entry(afterIndex + 1 + entries.size(), TERM, stamp, kind, body));
    }

    /// The complete batches among these entries, which begin with the first entry of one.
    static List<Batch> parse(List<Entry> entries) {
        List<Batch> batches = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).kind() != Entry.Kind.NOOP) continue;
            batches.add(batchOf(entries.subList(first, i + 1)));
            first = i + 1;
        }
        return batches;
    }

    private static Batch batchOf(List<Entry> entries) {
        List<Bytes> commands = new ArrayList<>();
        Optional<ShardDescriptor> descriptor = Optional.empty();
        for (Entry entry : entries) {
            if (entry.kind() == Entry.Kind.COMMAND) commands.add(entry.body());
            if (entry.kind() == Entry.Kind.CONFIGURATION)
                descriptor = Optional.of(descriptorOf(entry));
        }
        WireReader header = new WireReader(entries.getLast().body());
        return Batch.of(
                header.varint(),
                PartCodecs.DIGEST.read(header),
                entries.getFirst().stamp(),
                header.varint(),
                commands,
                ListCodec.read(header, PartCodecs.DIGEST),
                descriptor);
    }

    static ShardDescriptor descriptorOf(Entry entry) {
        return ConfigurationBody.decode(entry.body()).descriptor();
    }
}
