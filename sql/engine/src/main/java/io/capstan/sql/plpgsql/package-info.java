/// PL/pgSQL. [io.capstan.sql.plpgsql.Program] compiles a body in one pass to a tree of steps, in
/// which every variable is a slot and every EXIT knows its loop.
@NullMarked
package io.capstan.sql.plpgsql;

import org.jspecify.annotations.NullMarked;
