/// What the database asks about the tables of gateways. It knows no gateway by name.
@NullMarked
package io.capstan.core.gateway;

import org.jspecify.annotations.NullMarked;
