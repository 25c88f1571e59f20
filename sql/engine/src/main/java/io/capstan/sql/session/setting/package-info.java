/// The settings of a session: which exist, which values they accept, and how transactions change
/// them.
@NullMarked
package io.capstan.sql.session.setting;

import org.jspecify.annotations.NullMarked;
