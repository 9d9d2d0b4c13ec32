/** Explains errors of the class path, which never count against a system under test. */
@NullMarked
package io.schism.base.spi.linkage;

import org.jspecify.annotations.NullMarked;
