/// Exports a table as tab-separated lines, CSV or JSON that an import reads back to the same bytes.
/// Start with [RowExporter].
@NullMarked
package io.capstan.transfer.write;

import org.jspecify.annotations.NullMarked;
