/** The value in which every mode ends: a verdict, findings and a scope. Start at {@link Result}. */
@NullMarked
package io.schism.results.spi.result;

import org.jspecify.annotations.NullMarked;
