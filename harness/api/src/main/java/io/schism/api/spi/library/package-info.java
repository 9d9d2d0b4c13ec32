/** Declares the libraries that the user's project provides, and checks their versions. */
@NullMarked
package io.schism.api.spi.library;

import org.jspecify.annotations.NullMarked;
