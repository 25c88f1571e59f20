/// What the simulated applications and their operator do in SQL, and the laws that they check. They
/// use only what any client can observe.
@NullMarked
package io.capstan.sqlsim.program;

import org.jspecify.annotations.NullMarked;
