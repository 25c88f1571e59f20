/// Clients that use one kind of table through all operations, and what must hold for them.
@NullMarked
package io.capstan.operatorsim.law;

import org.jspecify.annotations.NullMarked;
