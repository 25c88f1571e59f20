/// Changes rows, keeps their indexes in step, and enforces constraints.
///
/// A writer locks every unique key that it adds or removes, so two writers of one key wait for each
/// other. A statement collects its writes and hands them to the transaction at its end, so it never
/// reads its own changes. Foreign keys are checked after that.
@NullMarked
package io.capstan.sql.table.write;

import org.jspecify.annotations.NullMarked;
