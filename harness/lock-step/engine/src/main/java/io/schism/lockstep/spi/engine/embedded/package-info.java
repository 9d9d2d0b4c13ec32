/** Runs the nodes of a Java library inside this JVM. */
@NullMarked
package io.schism.lockstep.spi.engine.embedded;

import org.jspecify.annotations.NullMarked;
