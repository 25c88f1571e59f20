/// Reads rows from tab-separated lines, CSV or JSON, in any encoding. Input that could have two
/// meanings is refused. Start with [RowReader].
@NullMarked
package io.capstan.transfer.read;

import org.jspecify.annotations.NullMarked;
