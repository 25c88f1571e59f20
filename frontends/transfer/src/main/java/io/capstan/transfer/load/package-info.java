/// Stores the rows of an import, many at once, and records which were acknowledged. Start with
/// [RowImporter].
@NullMarked
package io.capstan.transfer.load;

import org.jspecify.annotations.NullMarked;
