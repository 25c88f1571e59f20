/// Tentative commits: what a side without a majority records, and the rules by which that is
/// applied or held after healing. Start at [io.capstan.sql.tentative.TentativeTransaction]; the
/// design is in sql/design/tentative-commits.md.
@NullMarked
package io.capstan.sql.tentative;

import org.jspecify.annotations.NullMarked;
