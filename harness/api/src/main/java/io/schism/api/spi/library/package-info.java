/** Declares the libraries that the user's project provides, checks their versions, and isolates them. */
@NullMarked
package io.schism.api.spi.library;

import org.jspecify.annotations.NullMarked;
