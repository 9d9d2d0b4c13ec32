/**
 * Keeps the nodes' data for as long as their deployment declares, and no longer. Start at {@link DeclaredStorage}.
 */
@NullMarked
package io.schism.api.spi.storage;

import org.jspecify.annotations.NullMarked;
