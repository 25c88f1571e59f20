/// What text search takes from libraries: Snowball's stemmers and stop words, and Unicode's
/// decompositions. It is not pure code, since it reads and caches resources, but every result
/// depends on the arguments alone.
@NullMarked
package io.capstan.sql.search.library;

import org.jspecify.annotations.NullMarked;
