/**
 * Stores and renders the results of runs. The API has only {@link io.schism.results.RoleChange}, whose roles a system
 * finds in its logs.
 */
@NullMarked
package io.schism.results;

import org.jspecify.annotations.NullMarked;
