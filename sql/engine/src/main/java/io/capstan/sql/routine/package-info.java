/// What the bodies of functions and procedures share in every language: variables, and the SQL that
/// refers to them. It also runs the bodies that are written in SQL.
///
/// A body is compiled once for each session and [io.capstan.sql.routine.Specialization]. Each call
/// has a [io.capstan.sql.routine.Frame], whose slots are the parameters of the body's statements.
@NullMarked
package io.capstan.sql.routine;

import org.jspecify.annotations.NullMarked;
