/// The data formats of `COPY`: text, CSV and binary, in both directions.
///
/// [io.capstan.sql.copy.CopyReader] and [io.capstan.sql.copy.CopyWriter] hold one row at a time.
@NullMarked
package io.capstan.sql.copy;

import org.jspecify.annotations.NullMarked;
