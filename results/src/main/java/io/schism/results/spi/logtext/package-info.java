/** The formats, lines and timestamps of logs, for running tests, reports and {@code tune} alike. */
@NullMarked
package io.schism.results.spi.logtext;

import org.jspecify.annotations.NullMarked;
