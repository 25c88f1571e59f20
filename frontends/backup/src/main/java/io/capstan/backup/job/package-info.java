/// Creates, verifies and restores backups. Creating and restoring both compare a saved table with a
/// live one, and write the differences to one side.
@NullMarked
package io.capstan.backup.job;

import org.jspecify.annotations.NullMarked;
