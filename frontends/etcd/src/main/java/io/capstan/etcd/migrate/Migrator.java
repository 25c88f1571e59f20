package io.capstan.etcd.migrate;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Migration;
import io.capstan.etcd.message.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Copies all keys of an etcd at one revision, follows its changes until it is idle, and compares
/// both sides. Keys keep their revisions, versions and leases, so clients continue where they were.
///
/// The target takes no other write until the comparison has succeeded. A migration that fails can
/// simply be run again.
public final class Migrator {
    /// With one more key, a step still fits into a message.
    private static final int STEP_BYTES = 400 << 10;

    private static final int STEP_LEASES = 4096;

    private final Endpoint source;
    private final Endpoint target;
    private final long id;
    private final Consumer<String> report;
    private final List<KeyValue> unsent = new ArrayList<>();
    private long unsentBytes;
    private long step;
    private long copied;

    /// `id` is not 0, and another one for each run.
    public Migrator(Endpoint source, Endpoint target, long id, Consumer<String> report) {
        this.source = source;
        this.target = target;
        this.id = id;
        this.report = report;
    }

    /// Ends once the source has not changed for `idle`, nor during the comparison.
    public void run(Duration idle) {
        copied = revisionOf(source);
        send(List.of(), 0, 0, false);
        report.accept("copied " + copyKeys() + " keys at revision " + copied);
        follow(idle, true);
        while (true) {
            Map<Long, Lease.GrantRequest> leases = leases();
            Set<Long> used = new TreeSet<>();
            long keys = compare(used);
            if (revisionOf(source) == copied) {
                used.removeAll(leases.keySet());
                if (!used.isEmpty())
                    throw new MigrationFailure(
                            "the source has keys of the lease "
                                    + Long.toHexString(used.iterator().next())
                                    + ", which it does not list; delete them there");
                finish(List.copyOf(leases.values()));
                report.accept(
                        "equal at revision "
                                + copied
                                + ": "
                                + keys
                                + " keys, "
                                + leases.size()
                                + " leases");
                return;
            }
            follow(idle, false);
        }
    }

    private static long revisionOf(Endpoint server) {
        return Header.revisionOf(
                server.call(
                                "kv/range",
                                Kv.RangeRequest.count(Keys.only(Keys.ZERO), 0),
                                Kv.RangeResponse.class)
                        .header());
    }

    private long copyKeys() {
        KeysAtRevision keys = new KeysAtRevision(source, copied);
        long count = 0;
        for (KeyValue kv = keys.next(); kv != null; kv = keys.next(), count++) add(kv);
        return count;
    }

    /// The first watch begins at the copied revision itself. A client may resume there, and the
    /// copy lacks that revision's deletions.
    private void follow(Duration idle, boolean isFirst) {
        long first = isFirst ? copied : 0;
        long changes = 0;
        while (true) {
            Optional<Watch.WatchResponse> message =
                    source.nextChanges(first > 0 ? first : copied + 1, idle);
            if (message.isPresent() && message.get().canceled())
                throw new MigrationFailure(
                        message.get().compactRevision() > 0
                                ? "the source has compacted revision "
                                        + copied
                                        + " meanwhile; pause its compactions, and migrate again"
                                : "the source refuses the watch: " + message.get().cancelReason());
            if (message.isPresent() && message.get().events().isEmpty()) continue;
            if (message.isEmpty() && revisionOf(source) > copied) continue;
            changes += message.map(this::addChanges).orElse(0L);
            if (message.isPresent() || first > 0) send(List.of(), copied, first, false);
            first = 0;
            if (message.isEmpty()) break;
        }
        report.accept("followed " + changes + " changes up to revision " + copied);
    }

    private long addChanges(Watch.WatchResponse message) {
        long before = copied;
        long count = 0;
        for (Watch.Event event : message.events()) {
            KeyValue kv = Objects.requireNonNull(event.kv());
            if (kv.modRevision() > before) count++;
            if (kv.modRevision() > before || (!kv.exists() && !isCopied(kv.key()))) add(kv);
            copied = Math.max(copied, kv.modRevision());
        }
        return count;
    }

    /// A transaction can delete a key and put it again.
    private boolean isCopied(Bytes key) {
        return source.call(
                                "kv/range",
                                Kv.RangeRequest.count(Keys.only(key), copied),
                                Kv.RangeResponse.class)
                        .count()
                > 0;
    }

    private void add(KeyValue kv) {
        unsent.add(kv);
        unsentBytes += 64L + kv.key().length() + kv.value().length();
        if (unsentBytes > STEP_BYTES) send(List.of(), 0, 0, false);
    }

    private void send(
            List<Lease.GrantRequest> leases, long revision, long compacted, boolean isLast) {
        target.call(
                "capstan/import",
                new Migration.ImportRequest(
                        id, ++step, unsent, leases, revision, compacted, isLast),
                Header.Only.class);
        unsent.clear();
        unsentBytes = 0;
    }

    private Map<Long, Lease.GrantRequest> leases() {
        Map<Long, Lease.GrantRequest> leases = new TreeMap<>();
        for (Lease.Id lease :
                source.call("lease/leases", new Header.Empty(), Lease.LeasesResponse.class)
                        .leases()) {
            long ttl =
                    source.call(
                                    "lease/timetolive",
                                    new Lease.TimeToLiveRequest(lease.id(), false),
                                    Lease.TimeToLiveResponse.class)
                            .grantedTtl();
            if (ttl > 0) leases.put(lease.id(), new Lease.GrantRequest(ttl, lease.id()));
        }
        return leases;
    }

    /// Returns the number of keys, and adds their leases to `used`.
    private long compare(Set<Long> used) {
        KeysAtRevision theirs = new KeysAtRevision(source, copied);
        KeysAtRevision ours = new KeysAtRevision(target, copied);
        for (long count = 0; ; count++) {
            KeyValue their = theirs.next();
            KeyValue our = ours.next();
            if (!Objects.equals(their, our))
                throw new MigrationFailure(
                        "the two differ at revision "
                                + copied
                                + ": the source has "
                                + their
                                + ", the copy "
                                + our
                                + "; migrate again");
            if (their == null) return count;
            if (their.lease() != 0) used.add(their.lease());
        }
    }

    private void finish(List<Lease.GrantRequest> leases) {
        for (int from = 0; from < leases.size(); from += STEP_LEASES)
            send(leases.subList(from, Math.min(leases.size(), from + STEP_LEASES)), 0, 0, false);
        send(List.of(), 0, 0, true);
    }
}
