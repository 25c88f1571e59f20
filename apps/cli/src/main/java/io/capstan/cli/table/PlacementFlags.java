package io.capstan.cli.table;

import io.capstan.cli.common.ServerOptions;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.locality.Placement;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The [Placement] of a table or a partition as command-line options.
public final class PlacementFlags {
    @Option(
            names = "--placement",
            paramLabel = "PLACES",
            description =
                    "The only regions and zones that may hold replicas, such as region=eu,region=us or region=eu,zone=a,zone=b; none for anywhere.")
    private @Nullable String places;

    @Option(
            names = "--leader-preference",
            paramLabel = "PLACE",
            description =
                    "The region or zone in which the leaders should be, such as region=eu; none for anywhere.")
    private @Nullable String leaderPreference;

    /// The options that were given, by their keys. Refuses malformed ones as wrong usage.
    public SortedMap<String, String> given(ServerOptions server) {
        SortedMap<String, String> given = new TreeMap<>();
        if (places != null) given.put(Placement.PLACES, places);
        if (leaderPreference != null) given.put(Placement.LEADER_PREFERENCE, leaderPreference);
        if (Placement.NONE.with(given) instanceof ParseResult.Invalid<Placement>(String why))
            throw server.usage(why);
        return given;
    }
}
