package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.List;

/// What the shards do with the rows of a scan.
///
/// @param code for a [io.capstan.kernel.port.RowProgramRunner]; empty for the rows themselves
/// @param needsOrder whether the outputs must arrive in the order of the keys
/// @param partners see [io.capstan.core.transaction.RowsToRead.Part]
public record ScanProgram(Bytes code, boolean needsOrder, List<KeyRange> partners) {
    public static final ScanProgram NONE = new ScanProgram(Bytes.EMPTY, true, List.of());
}
