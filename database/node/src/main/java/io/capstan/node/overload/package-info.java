/// Connects [io.capstan.overload.admission.Admission] to a node: its settings, the texts of its
/// refusals, and what it reports.
@NullMarked
package io.capstan.node.overload;

import org.jspecify.annotations.NullMarked;
