/**
 * Interactive lessons on real clusters. {@link io.schism.harness.lessons.LessonCatalog} lists them and
 * {@link io.schism.harness.lessons.Playthrough} plays one. The texts are in this package's resources, one directory per
 * language.
 */
@NullMarked
package io.schism.harness.lessons;

import org.jspecify.annotations.NullMarked;
