/// The HTML report of a run, which works offline: verdict, counter-example, time lines and plots.
@NullMarked
package io.capstan.verify.report;

import org.jspecify.annotations.NullMarked;
