/**
 * An independent oracle for the checkers: naive models, a search over all orders, and generators of random histories.
 * It is written from the documentation of the models, and shares only the types of a history with the checkers.
 */
package io.schism.checkers.oracle;
