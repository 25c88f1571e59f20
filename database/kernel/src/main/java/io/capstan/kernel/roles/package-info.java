/// The rules for changes of roles. A node applies them to the system table, and a SQL session to
/// the roles that its transaction sees.
@NullMarked
package io.capstan.kernel.roles;

import org.jspecify.annotations.NullMarked;
