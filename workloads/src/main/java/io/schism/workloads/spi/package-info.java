/** What systems need to know about the built-in workloads. */
@NullMarked
package io.schism.workloads.spi;

import org.jspecify.annotations.NullMarked;
