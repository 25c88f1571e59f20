package io.capstan.sql.store;

import io.capstan.core.Bytes;

/// What the shards do with the rows of a scan.
///
/// @param code for a [io.capstan.kernel.port.RowProgramRunner]; empty for the rows themselves
/// @param needsOrder whether the outputs must arrive in the order of the keys
public record ScanProgram(Bytes code, boolean needsOrder) {
    public static final ScanProgram NONE = new ScanProgram(Bytes.EMPTY, true);
}
