/**
 * Sequential specifications, which define how a single correct copy of an object responds.
 * {@link io.schism.checkers.catalog.Models} lists the built-in models. To add one, implement
 * {@link io.schism.checkers.model.Model} and {@link io.schism.checkers.model.Action}.
 */
@NullMarked
package io.schism.checkers.model;

import org.jspecify.annotations.NullMarked;
