/** Runs the user's code in a child JVM. */
@NullMarked
package io.schism.api.spi.jvm;

import org.jspecify.annotations.NullMarked;
