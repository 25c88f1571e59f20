package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Records which state generations use a section that several may share ([StateLayout]). Whoever
/// releases the last claim deletes the section.
///
/// A claim is stored under the shard whose id the section bears, and outlives that shard's replica.
/// So a later replica of it finds the generation numbers that are still in use.
///
/// One batch may split one user of a section and delete another. So claims are always read together
/// with the changes that the batch already has; no other batch may be waiting.
final class SectionClaims {
    private SectionClaims() {}

    /// `user`: the own space of the generation.
    static void claim(Bytes section, Bytes user, KvBatch batch) {
        batch.put(claimsUnder(section).concat(user), Bytes.EMPTY);
    }

    /// Returns whether others still use the section.
    static boolean release(Bytes section, Bytes user, KvStore.View view, KvBatch batch) {
        batch.delete(claimsUnder(section).concat(user));
        boolean isUsed = !keysAfter(batch, view, claimsUnder(section)).isEmpty();
        if (!isUsed) batch.deleteRange(section, section.prefixEnd());
        return isUsed;
    }

    /// Releases a section of rows, and deletes the user's own rows in any case.
    static void release(VersionSpan rows, Bytes user, KvStore.View view, KvBatch batch) {
        if (release(rows.section(), user, view, batch))
            batch.deleteRange(rows.from(), rows.until());
    }

    /// Deletes a space, except for its claimed sections.
    static void deleteUnclaimed(Bytes space, KvStore.View view, KvBatch batch) {
        Bytes claims = claimsUnder(space);
        Bytes from = space;
        for (Bytes claim : keysAfter(batch, view, claims)) {
            Bytes section = StoreKeys.section(space, claim.at(claims.length()));
            if (from.compareTo(section) < 0) batch.deleteRange(from, section);
            from = section.prefixEnd();
        }
        batch.deleteRange(from, space.prefixEnd());
    }

    /// The highest generation of the shard that has a claimed section; 0 if there is none.
    static long highestGeneration(KvStore.View view, ShardId shard) {
        Bytes claims = StoreKeys.section(shard, StoreKeys.NO_GENERATION, StoreKeys.CLAIMS);
        long highest = 0;
        try (KvStore.Cursor cursor = view.scan(claims, claims.prefixEnd())) {
            while (cursor.next()) {
                long space = cursor.key().longAt(StoreKeys.PREFIX);
                highest = Math.max(highest, StoreKeys.generationOfSpace(space));
            }
        }
        return highest;
    }

    /// The prefix of the claims on a section, or on all sections of a space.
    private static Bytes claimsUnder(Bytes prefix) {
        ShardId shard = new ShardId(prefix.longAt(0));
        return StoreKeys.section(shard, StoreKeys.NO_GENERATION, StoreKeys.CLAIMS)
                .concat(prefix.slice(Long.BYTES, prefix.length()));
    }

    /// The claims with this prefix once the batch is written. No deleted range covers a claim.
    private static SortedSet<Bytes> keysAfter(KvBatch batch, KvStore.View view, Bytes prefix) {
        SortedSet<Bytes> keys = new TreeSet<>();
        try (KvStore.Cursor cursor = view.scan(prefix, prefix.prefixEnd())) {
            while (cursor.next()) keys.add(cursor.key());
        }
        for (KvBatch.Change change : batch.changes()) {
            if (change instanceof KvBatch.Change.Put put && put.key().startsWith(prefix))
                keys.add(put.key());
            if (change instanceof KvBatch.Change.Delete delete) keys.remove(delete.key());
        }
        return keys;
    }

    /// The claimed sections of the whole store, by their users.
    static SortedMap<Bytes, List<Bytes>> byUser(KvStore.View view) {
        SortedMap<Bytes, List<Bytes>> sections = new TreeMap<>();
        for (ShardId shard : StateGenerations.shardsWithKeys(view)) {
            Bytes prefix = Bytes.ofLong(shard.value());
            for (Bytes claim : keysAfter(new KvBatch(), view, claimsUnder(prefix))) {
                int user = claim.length() - StoreKeys.SPACE;
                sections.computeIfAbsent(claim.slice(user, claim.length()), _ -> new ArrayList<>())
                        .add(prefix.concat(claim.slice(StoreKeys.PREFIX, user)));
            }
        }
        return sections;
    }
}
