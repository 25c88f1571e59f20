package io.capstan.backup.cluster;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.ClusterSetting;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The settings and rate limits that somebody has chosen: those in which a cluster differs from a
/// new one, by name.
public record SavedSettings(Map<String, String> values) {
    /// None if the cluster's version, or the user's grants, do not allow saving them.
    public static SavedSettings of(CapstanClient client, Consumer<String> notices) {
        try {
            long version = Snapshot.clusterVersion(client);
            Map<String, String> chosen = version < Feature.JOBS.since() ? Map.of() : chosen(client);
            if (chosen.isEmpty() || version >= Feature.SAVED_SETTINGS.since())
                return new SavedSettings(chosen);
            notices.accept(
                    "settings and limits are not saved: that needs cluster version "
                            + Feature.SAVED_SETTINGS.since());
        } catch (CapstanException e) {
            if (!e.is(ErrorCode.PERMISSION_DENIED)) throw e;
            notices.accept("settings and limits are not saved: " + e.getMessage());
        }
        return new SavedSettings(Map.of());
    }

    private static Map<String, String> chosen(CapstanClient client) {
        var rows =
                BlockingRequests.read(
                        () -> client.catalog(ReadOptions.DEFAULT).rows(JobKeys.SETTINGS));
        Map<Bytes, Bytes> ofNew = new TreeMap<>();
        for (Mutation row : ClusterSettings.ofNewCluster())
            if (row instanceof Mutation.Put put) ofNew.put(put.key(), put.value());
        Map<String, String> chosen = new TreeMap<>();
        for (ClusterSetting setting : ClusterSetting.all()) {
            String value = ClusterSettings.of(rows).text(setting);
            if (!value.equals(ClusterSettings.of(ofNew).text(setting)))
                chosen.put(setting.settingName(), value);
        }
        for (RateLimit limit : RateLimit.in(rows))
            chosen.put(limit.settingName(), Long.toString(limit.perSecond()));
        return chosen;
    }

    /// Only the limits that name a user, who must exist first.
    public SavedSettings ofUsers() {
        Map<String, String> limits = new TreeMap<>(values);
        limits.entrySet()
                .removeIf(each ->
                        RateLimit.parse(each.getKey(), each.getValue())
                                .filter(limit -> !limit.user().isEmpty())
                                .isEmpty());
        return new SavedSettings(limits);
    }

    /// Sets them, and tells `notices` what became of each. What somebody has chosen otherwise in
    /// this cluster stays, unless it `replaces` that.
    public void restore(CapstanClient client, boolean replaces, Consumer<String> notices) {
        if (values.isEmpty()) return;
        Map<String, String> present = chosen(client);
        values.forEach((name, value) -> {
            String other = present.get(name);
            if (value.equals(other)) return;
            notices.accept(
                    other == null || replaces
                            ? set(client, name, value) + (other == null ? "" : "; it was " + other)
                            : shown(name, other) + " stays; the backup has " + value);
        });
    }

    private static String set(CapstanClient client, String name, String value) {
        try {
            var jobs = new ClusterJobs(client);
            RateLimit.parse(name, value)
                    .ifPresentOrElse(jobs::set, () -> jobs.set(Map.of(name, value)));
            return "restored " + shown(name, value);
        } catch (CapstanException e) {
            if (BlockingRequests.isTemporary(e)) throw e;
            return shown(name, value)
                    + " is not restored: "
                    + (e.is(ErrorCode.UNKNOWN_ROLE)
                            ? "--users restores it with its user"
                            : e.getMessage());
        }
    }

    private static String shown(String name, String value) {
        return RateLimit.parse(name, value)
                .map(limit -> "the limit of " + value + " requests a second for " + limit.subject())
                .orElse("the setting " + name + "=" + value);
    }
}
