/// What import and export share: a row, the formats of files, and a row as JSON.
@NullMarked
package io.capstan.transfer.row;

import org.jspecify.annotations.NullMarked;
