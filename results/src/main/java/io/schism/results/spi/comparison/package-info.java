/** The results of comparing a build with its reference. */
@NullMarked
package io.schism.results.spi.comparison;

import org.jspecify.annotations.NullMarked;
