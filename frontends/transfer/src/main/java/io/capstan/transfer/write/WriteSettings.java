package io.capstan.transfer.write;

import io.capstan.transfer.row.RowFormat;
import java.util.Optional;

/// How rows are written. All but `format` is for CSV.
///
/// - `key`: a first row names the columns, and this one holds the keys.
/// - `value`: the one column that holds the values; empty: each of their fields is a column.
/// - `byteOrderMark`: the output begins with one.
public record WriteSettings(
        RowFormat format,
        Optional<String> key,
        Optional<String> value,
        char separator,
        boolean byteOrderMark) {}
