/// Sorted streams of rows, and how they are merged and compared in bounded memory.
@NullMarked
package io.capstan.backup.row;

import org.jspecify.annotations.NullMarked;
