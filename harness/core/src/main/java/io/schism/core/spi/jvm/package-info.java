/** The JVM in which the harness runs. */
@NullMarked
package io.schism.core.spi.jvm;

import org.jspecify.annotations.NullMarked;
