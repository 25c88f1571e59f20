package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.request.Result;
import java.util.LinkedHashMap;
import java.util.Map;

/// The name that [ReplicaComparator] had at first; programs that use it go on working.
///
/// @deprecated use [ReplicaComparator]
@Deprecated
public final class Audit {
    /// [ReplicaComparator.PageResult].
    public sealed interface Said {
        record Page(Result.Digested digest) implements Said {}

        record Nothing(String why) implements Said {}
    }

    /// [ReplicaComparator.PageReader].
    @FunctionalInterface
    public interface Asking {
        Map<String, Said> page(Bytes after, int limit);
    }

    /// [ReplicaComparator.ComparisonResult].
    public sealed interface Verdict {
        record Equal(long rows, long digest) implements Verdict {}

        record Different(long equalRows, Bytes after, Map<String, Result.Digested> found)
                implements Verdict {}

        record Unknown(Map<String, String> silent) implements Verdict {}
    }

    private Audit() {}

    public static Verdict of(Asking asking) {
        return of(ReplicaComparator.compare((after, limit) -> present(asking.page(after, limit))));
    }

    /// A result as it was called at first.
    public static Verdict of(ReplicaComparator.ComparisonResult result) {
        return switch (result) {
            case ReplicaComparator.ComparisonResult.Equal(long rows, long digest) ->
                    new Verdict.Equal(rows, digest);
            case ReplicaComparator.ComparisonResult.Different different ->
                    new Verdict.Different(
                            different.equalRows(),
                            different.after(),
                            new LinkedHashMap<>(different.found()));
            case ReplicaComparator.ComparisonResult.Unknown(Map<String, String> silent) ->
                    new Verdict.Unknown(silent);
        };
    }

    private static Map<String, ReplicaComparator.PageResult> present(Map<String, Said> said) {
        Map<String, ReplicaComparator.PageResult> pages = new LinkedHashMap<>();
        said.forEach((name, each) ->
                pages.put(
                        name,
                        switch (each) {
                            case Said.Page(Result.Digested digest) ->
                                    new ReplicaComparator.PageResult.Available(
                                            (Result.RowsDigest) digest);
                            case Said.Nothing(String why) ->
                                    new ReplicaComparator.PageResult.Unavailable(why);
                        }));
        return pages;
    }
}
