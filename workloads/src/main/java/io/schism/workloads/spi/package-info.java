/** What systems need to know about the built-in workloads, and to derive their own. */
@NullMarked
package io.schism.workloads.spi;

import org.jspecify.annotations.NullMarked;
