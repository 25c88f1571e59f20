package io.capstan.cli.shard;

import io.capstan.client.ReplicaComparator;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ReplicaComparison;
import io.capstan.core.Bytes;
import io.capstan.core.request.Result;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Compares the rows of a shard's replicas, and describes the result.
public final class ShardVerifier {
    /// The result for a shard.
    public enum Verdict {
        EQUAL,
        DIFFERENT,
        UNKNOWN
    }

    /// The result for one shard, as text and as a JSON object.
    public record Finding(Verdict verdict, String line, String json) {
        public boolean isEqual() {
            return verdict == Verdict.EQUAL;
        }
    }

    private final CapstanClient client;
    private final ShardFormatter names;

    public ShardVerifier(CapstanClient client, ShardFormatter names) {
        this.client = client;
        this.names = names;
    }

    public Finding verify(ShardDescriptor shard) {
        return finding(shard, ReplicaComparison.compare(client, shard, names::node));
    }

    private Finding finding(ShardDescriptor shard, ReplicaComparator.ComparisonResult verdict) {
        String head = shard.shard() + " " + names.table(shard) + "  ";
        JsonObject json =
                new JsonObject().put("shard", shard.shard()).put("table", names.table(shard));
        return switch (verdict) {
            case ReplicaComparator.ComparisonResult.Equal(long rows, long digest) -> {
                String hex = String.format(Locale.ROOT, "%016x", digest);
                yield new Finding(
                        Verdict.EQUAL,
                        head
                                + "equal  rows="
                                + rows
                                + " digest="
                                + hex
                                + " replicas="
                                + shard.holders().size(),
                        json.put("verdict", "equal")
                                .put("rows", rows)
                                .put("digest", hex)
                                .toString());
            }
            case ReplicaComparator.ComparisonResult.Different(long equal, Bytes after, var found) ->
                    new Finding(
                            Verdict.DIFFERENT,
                            head
                                    + "DIFFERENT  after "
                                    + equal
                                    + " equal rows, at the row after "
                                    + key(shard, after)
                                    + ": "
                                    + agreeingNodes(found)
                                    + "; replace the wrong replica with: capstan node replace",
                            json.put("verdict", "different")
                                    .put("equal_rows", equal)
                                    .put("after", after.hex())
                                    .put("digests", digests(found))
                                    .toString());
            case ReplicaComparator.ComparisonResult.Unknown(var silent) ->
                    new Finding(
                            Verdict.UNKNOWN,
                            head + "unknown  " + describeSilent(silent),
                            json.put("verdict", "unknown").put("silent", silent).toString());
        };
    }

    private static String key(ShardDescriptor shard, Bytes after) {
        return after.isEmpty() ? "the shard's start" : shard.partitioning().key(after).toString();
    }

    /// Groups the nodes whose rows agree: `n1 n2 | n3`.
    private static String agreeingNodes(Map<String, Result.RowsDigest> found) {
        Map<Result.RowsDigest, String> sides = new LinkedHashMap<>();
        found.forEach((node, page) -> sides.merge(page, node, (all, one) -> all + " " + one));
        return String.join(" | ", sides.values());
    }

    private static Map<String, String> digests(Map<String, Result.RowsDigest> found) {
        Map<String, String> hashes = new LinkedHashMap<>();
        found.forEach((node, page) -> hashes.put(node, page.hash().hex()));
        return hashes;
    }

    private static String describeSilent(Map<String, String> silent) {
        return silent.entrySet().stream()
                .map(e -> e.getKey() + ": " + e.getValue())
                .collect(Collectors.joining("; "));
    }
}
