/** Runs an instance of the user's application in a JVM of its own. */
@NullMarked
package io.schism.core.spi.instance;

import org.jspecify.annotations.NullMarked;
