/** Counts the outcomes of an application's requests, with or without a cluster. */
@NullMarked
package io.schism.api.spi.request;

import org.jspecify.annotations.NullMarked;
