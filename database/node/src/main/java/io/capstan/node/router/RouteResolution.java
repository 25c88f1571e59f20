package io.capstan.node.router;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// The shard of a request, according to this node's catalog.
sealed interface RouteResolution {
    record Found(ShardDescriptor shard) implements RouteResolution {}

    /// Not in this catalog; a newer one may have it.
    record NotInCatalog(Refusal refusal) implements RouteResolution {}

    /// The request is invalid, or was made for bounds that its shard no longer has.
    record Invalid(Refusal refusal) implements RouteResolution {}

    /// The table is switching to its copy, which takes a moment.
    record Fenced(Refusal refusal) implements RouteResolution {}

    /// A split has put the keys into several shards, so the request needs a transaction.
    record Divided(ShardId first) implements RouteResolution {}

    static RouteResolution resolve(Request request, Catalog catalog) {
        Refusal ofCopy = new CopyGate(catalog).refusal(request).orElse(null);
        if (ofCopy != null)
            return ofCopy.code() == ErrorCode.SHARD_MOVED
                    ? new Fenced(ofCopy)
                    : new Invalid(ofCopy);
        if (!request.shard().isNone()) return resolveShard(request, catalog);
        SortedMap<Bytes, ShardDescriptor> shards = catalog.shardsOf(request.table());
        if (shards.isEmpty() && catalog.predates(request.table()))
            return new NotInCatalog(newerTable(request, catalog));
        if (shards.isEmpty()) return new NotInCatalog(unknownTable(request, catalog));
        return switch (request.operation()) {
            case Query.Scan scan -> resolveScan(scan, request, shards, catalog);
            case FeedPoll poll -> resolveRoutingKey(poll.range().from(), request, catalog);
            case Query.Slice slice -> resolveRoutingKey(slice.head(), request, catalog);
            case Query.Program program ->
                    resolveRoutingKey(program.call().keys().from(), request, catalog);
            case Command.Program program ->
                    resolveRoutingKey(program.call().keys().from(), request, catalog);
            case Query.Get get -> resolveKeys(get.keys(), request, shards, catalog);
            case Command.EvaluatedWrite block ->
                    resolveKeys(outermostKeys(block, shards), request, shards, catalog);
            case Command command -> resolveKeys(command.keys(), request, shards, catalog);
            case Query.Digest ignored ->
                    new Invalid(
                            new Refusal(
                                    ErrorCode.MALFORMED, "a digest request must name its shard"));
            case AdminOperation _, ServiceCall _, TransactionQuery _, CommitRequest _ ->
                    new Invalid(
                            new Refusal(
                                    ErrorCode.MALFORMED,
                                    "an operation on a shard must name the shard"));
        };
    }

    private static RouteResolution resolveShard(Request request, Catalog catalog) {
        ShardId shard = catalog.successor(request.shard());
        Optional<ShardDescriptor> known = catalog.shard(shard);
        if (known.isPresent() && !accepts(known.get(), request))
            return new Invalid(NamedShards.moved(request.shard()));
        if (known.isPresent() && request.operation() instanceof Query.Digest digest)
            return resolveReplica(known.get(), digest.replica(), catalog);
        if (known.isPresent()) return new Found(known.get());
        return new NotInCatalog(
                new Refusal(
                        ErrorCode.SHARD_MOVED,
                        "shard "
                                + shard
                                + " is not in the catalog of version "
                                + catalog.version()
                                + "; retry without naming a shard"));
    }

    private static boolean accepts(ShardDescriptor shard, Request request) {
        return shard.shard().equals(request.shard())
                ? NamedShards.holdsRowsOf(shard, request.operation())
                : NamedShards.followsMerges(request.operation());
    }

    private static RouteResolution resolveReplica(
            ShardDescriptor shard, ReplicaId replica, Catalog catalog) {
        if (shard.nodeOf(replica).isPresent()) return new Found(shard);
        return new NotInCatalog(
                new Refusal(
                        ErrorCode.SHARD_MOVED,
                        "shard "
                                + shard.shard()
                                + " has no replica "
                                + replica
                                + " in the catalog of version "
                                + catalog.version()
                                + "; look the replicas up again"));
    }

    /// A scan begins in the shard of its continuation, else in the first shard that can hold its
    /// rows.
    private static RouteResolution resolveScan(
            Query.Scan scan,
            Request request,
            SortedMap<Bytes, ShardDescriptor> shards,
            Catalog catalog) {
        ShardDescriptor first = shards.values().iterator().next();
        Bytes from = first.partitioning() == Partitioning.RANGE ? scan.from() : Bytes.EMPTY;
        Bytes at = scan.after().compareTo(from) > 0 ? scan.after() : from;
        return resolveRoutingKey(at, request, catalog);
    }

    private static List<Bytes> outermostKeys(
            Command block, SortedMap<Bytes, ShardDescriptor> shards) {
        Partitioning partitioning = shards.values().iterator().next().partitioning();
        return PackedPuts.outermost(block.writes(), partitioning).stream()
                .map(Mutation::key)
                .toList();
    }

    private static RouteResolution resolveKeys(
            List<Bytes> keys,
            Request request,
            SortedMap<Bytes, ShardDescriptor> shards,
            Catalog catalog) {
        if (keys.isEmpty())
            return new Invalid(
                    new Refusal(ErrorCode.MALFORMED, "the request has no key; name at least one"));
        Partitioning partitioning = shards.values().iterator().next().partitioning();
        RouteResolution first =
                resolveRoutingKey(partitioning.routingKey(keys.getFirst()), request, catalog);
        if (!(first instanceof Found one)) return first;
        for (int i = 1; i < keys.size(); i++) {
            if (!one.shard().range().contains(partitioning.routingKey(keys.get(i))))
                return wasSplit(one.shard(), request, catalog)
                        ? new Divided(one.shard().shard())
                        : new Invalid(severalShards(keys.getFirst(), keys.get(i)));
        }
        return first;
    }

    /// Whether the keys may once have been in one shard, so that the request must go on working.
    private static boolean wasSplit(ShardDescriptor first, Request request, Catalog catalog) {
        return BoundsVersion.of(first) > 0
                && !request.operation().isTransactional()
                && !catalog.lacks(first, Trait.SPLITS);
    }

    private static RouteResolution resolveRoutingKey(
            Bytes routingKey, Request request, Catalog catalog) {
        Optional<ShardDescriptor> shard = catalog.shardAt(request.table(), routingKey);
        if (shard.isPresent()) return new Found(shard.get());
        return new NotInCatalog(
                new Refusal(
                        ErrorCode.SHARD_MOVED,
                        "no shard of table "
                                + catalog.table(request.table())
                                        .map(TableEntry::name)
                                        .orElse("(dropped)")
                                + " holds this key in the catalog of version "
                                + catalog.version()
                                + "; try again"));
    }

    private static Refusal severalShards(Bytes one, Bytes other) {
        return new Refusal(
                ErrorCode.SEVERAL_SHARDS,
                "keys "
                        + one
                        + " and "
                        + other
                        + " are in different shards, and a request can use only one shard;"
                        + " split the request");
    }

    private static Refusal newerTable(Request request, Catalog catalog) {
        return new Refusal(
                ErrorCode.SHARD_MOVED,
                "this node cannot tell whether table "
                        + request.table()
                        + " exists: its catalog of version "
                        + catalog.version()
                        + " is older; retry, or use another node");
    }

    private static Refusal unknownTable(Request request, Catalog catalog) {
        String known =
                catalog.tables().stream()
                        .map(TableEntry::name)
                        .limit(8)
                        .collect(Collectors.joining(", "));
        return new Refusal(
                ErrorCode.UNKNOWN_TABLE,
                "there is no table "
                        + request.table()
                        + " in the catalog of version "
                        + catalog.version()
                        + "; it has "
                        + (known.isEmpty() ? "none" : known));
    }
}
