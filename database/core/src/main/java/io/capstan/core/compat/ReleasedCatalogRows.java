package io.capstan.core.compat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableRow;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.RoleCodec;
import java.util.List;
import java.util.Optional;

/// Clients decode the rows of the system table into public types, and earlier ones know no tagged
/// fields. So the rows of tables, roles and jobs reach every client in their released forms.
public final class ReleasedCatalogRows {
    private ReleasedCatalogRows() {}

    /// The row of a table as all nodes can read it.
    public static Bytes toStore(TableEntry table, Optional<Bytes> former, ClusterVersion version) {
        return version.allows(Feature.TAGGED_FIELDS)
                ? TableRow.of(table).encodeInPlaceOf(former.orElse(Bytes.EMPTY))
                : TableEntryCodec.INSTANCE.encode(table);
    }

    public static NodeOutcome forClient(NodeOutcome outcome) {
        if (!(outcome instanceof Outcome.Done done)
                || !done.shard().equals(ShardId.SYSTEM)
                || !(done.result() instanceof Result.Rows found)) return outcome;
        List<Row> rows = found.rows().stream().map(ReleasedCatalogRows::forClient).toList();
        return done.withResult(
                new Result.Rows(rows, found.continuation(), found.earlierPositions()));
    }

    private static Row forClient(Row row) {
        Bytes key = row.key();
        Bytes value = row.value();
        if (key.equals(CatalogKeys.ROLES) && RoleCodec.hasFields(value))
            return new Row(
                    key,
                    ReleasedRoles.encode(RoleCodec.decodeAll(Optional.of(value))),
                    row.version());
        if (key.startsWith(JobKeys.JOBS)) return withNoteAsText(row, JobCodec.INSTANCE);
        if (key.startsWith(StandingJob.PREFIX)) return withNoteAsText(row, StandingJob.CODEC);
        return CatalogKeys.isTable(key) && TableRow.hasFields(value)
                ? new Row(
                        key,
                        TableEntryCodec.INSTANCE.encode(TableRow.decode(value).entry()),
                        row.version())
                : row;
    }

    private static <J> Row withNoteAsText(Row row, Codec<J> codec) {
        if (!JobNote.hasFields(row.value())) return row;
        try {
            return new Row(row.key(), codec.encode(codec.decode(row.value())), row.version());
        } catch (MalformedDataException unknown) {
            return row;
        }
    }
}
