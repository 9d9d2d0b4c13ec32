/** Calls the C library, for the system calls that the JDK does not offer. */
@NullMarked
package io.schism.linux.spi.libc;

import org.jspecify.annotations.NullMarked;
