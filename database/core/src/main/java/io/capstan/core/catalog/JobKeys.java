package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import java.util.List;
import java.util.SortedMap;

/// The keys of the system table that came with [Job]s. Earlier clients read none of them.
///
/// | key | value |
/// | --- | --- |
/// | `task/` id in eight bytes | a [Job] |
/// | `claim/` shard id in eight bytes | the id of the job that is changing the shard, eight bytes |
/// | `drained/` node id in eight bytes | empty; the row exists if the node must hold no replicas |
/// | `paused/` id in eight bytes | empty; the row exists while this [JobEntry] is paused |
/// | `growing/` table id in eight bytes | empty; the table gets three replicas with the system group |
/// | `setting/` name | the value of a [ClusterSetting], as text |
@Internal
public final class JobKeys {
    public static final Bytes JOBS = Bytes.utf8("task/");
    public static final Bytes CLAIMS = Bytes.utf8("claim/");
    public static final Bytes DRAINED = Bytes.utf8("drained/");
    public static final Bytes PAUSED = Bytes.utf8("paused/");
    public static final Bytes GROWING = DeclaredReplicas.DEFAULT_PREFIX;
    public static final Bytes SETTINGS = Bytes.utf8("setting/");

    private JobKeys() {}

    public static Bytes job(long id) {
        return JOBS.concat(Bytes.ofLong(id));
    }

    public static Bytes claim(ShardId shard) {
        return CLAIMS.concat(Bytes.ofLong(shard.value()));
    }

    public static Bytes drained(NodeId node) {
        return DRAINED.concat(Bytes.ofLong(node.value()));
    }

    public static Bytes paused(long removal) {
        return PAUSED.concat(Bytes.ofLong(removal));
    }

    public static Bytes growing(TableId table) {
        return GROWING.concat(Bytes.ofLong(table.value()));
    }

    /// The ids in those keys of `rows` that consist of the prefix and an id.
    public static List<Long> idsUnder(Bytes prefix, SortedMap<Bytes, Bytes> rows) {
        return rows.subMap(prefix, prefix.prefixEnd()).keySet().stream()
                .filter(key -> key.length() == prefix.length() + Long.BYTES)
                .map(key -> key.longAt(prefix.length()))
                .toList();
    }
}
