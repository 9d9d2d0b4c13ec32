/** The recorded data of one run, which {@link io.schism.results.spi.run.RunRecord} holds together. */
@NullMarked
package io.schism.results.spi.run;

import org.jspecify.annotations.NullMarked;
