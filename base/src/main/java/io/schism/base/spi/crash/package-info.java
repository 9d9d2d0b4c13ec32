/** Recognizes what language runtimes print when a program crashes. */
@NullMarked
package io.schism.base.spi.crash;

import org.jspecify.annotations.NullMarked;
