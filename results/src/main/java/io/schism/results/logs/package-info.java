/** A system describes the logs of its nodes with a {@link io.schism.results.logs.LogFormat}. */
@NullMarked
package io.schism.results.logs;

import org.jspecify.annotations.NullMarked;
